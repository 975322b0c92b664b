---
- name: Find the host names that releases still need
  slipway.platform.release_needs_info:
    kubeconfig: "{{ ingress_kubeconfig }}"
    namespaces: "{{ ingress_route_namespaces }}"
    gateway_namespace: "{{ ingress_namespace }}"
    hostnames: "{{ ingress_hostnames }}"
  register: __ingress_needed
  when: ingress_keep_hostnames and ingress_state == 'present' and ingress_provider in ['local', 'aws'] and ingress_route_namespaces | length > 0

- name: Ensure the gateway is {{ ingress_state }}
  ansible.builtin.include_tasks:
    file: "{{ ingress_provider if ingress_state == 'present' else 'absent' }}.yml"
  # OpenShift's router is part of the cluster, and a team's own gateway is never removed.
  when: ingress_provider != ('openshift' if ingress_state == 'present' else 'existing')

- name: Ensure the DNS records are {{ ingress_state }}
  ansible.builtin.include_tasks:
    file: "dns/{{ 'main' if ingress_state == 'present' else 'absent' }}.yml"
  when: (ingress_provider, ingress_state) == ('aws', 'present') or __ingress_dns_on or __ingress_dns_earlier | length > 0

- name: Build the proxy that asks people to log in
  ansible.builtin.include_tasks: login.yml
  when: ingress_state == 'present' and ingress_login | length > 0

- name: Return the role's result
  ansible.builtin.set_fact:
    ingress_result: >-
      {{ __ingress_result_of_all | combine(__ingress_results[ingress_provider], __ingress_existing.found if ingress_provider == 'existing' else {})
         | combine({'dns': __ingress_dns_facts} if __ingress_dns_on else {})
         if ingress_state == 'present' else {'provider': ingress_provider} }}
