---
# Removes the gateway, or only the part that the caller names in __teardown_part.
# vars/teardown.yml sets __teardown and __teardown_kubeconfig.
- name: Remove the gateway
  ansible.builtin.include_role:
    name: slipway.platform.ingress
    tasks_from: "{{ __teardown_part | default('main') }}"
  vars:
    ingress_state: absent
    ingress_kubeconfig: "{{ __teardown_kubeconfig if __teardown.reached else '' }}"
    ingress_namespace: "{{ slipway.namespaces.ingress }}"
    ingress_hostnames: "{{ slipway.hosts }}"
    ingress_tags: "{{ slipway.tags }}"
    ingress_balancers: "{{ __teardown.balancers }}"
    ingress_route_namespaces: "{{ slipway.route_namespaces }}"
    ingress_dns_context: "{{ slipway.dns.context }}"
