---
# __ingress_hostnames is ingress_hostnames plus the names that this task finds.
- name: Find the host names that releases still need
  slipway.platform.release_needs_info:
    kubeconfig: "{{ ingress_kubeconfig }}"
    namespaces: "{{ ingress_route_namespaces }}"
    gateway_namespace: "{{ ingress_namespace }}"
    hostnames: "{{ ingress_hostnames }}"
  register: __ingress_needed
  when: ingress_keep_hostnames and ingress_state == 'present' and ingress_provider in ['local', 'aws'] and ingress_route_namespaces | length > 0

- name: Stop if the inputs are not complete
  ansible.builtin.fail:
    msg: "{{ __ingress_mistakes | map(attribute='otherwise') | join('; ') }}"
  when: __ingress_mistakes | length > 0

- name: Ensure the gateway in the cluster
  ansible.builtin.include_tasks: local.yml
  when: ingress_state == 'present' and ingress_provider == 'local'

- name: Ensure the load balancer in AWS
  ansible.builtin.include_tasks: aws.yml
  when: ingress_state == 'present' and ingress_provider == 'aws'

- name: Check the team's own gateway
  ansible.builtin.include_tasks: existing.yml
  when: ingress_state == 'present' and ingress_provider == 'existing'

- name: Remove the gateway, unless it is a team's own
  ansible.builtin.include_tasks: absent.yml
  when: ingress_state == 'absent' and ingress_provider != 'existing'

- name: Ensure the certificate from an ACME CA
  ansible.builtin.include_tasks: acme.yml
  when: ingress_state == 'present' and ingress_provider == 'local' and ingress_issuer == 'acme'

# __ingress_dns_on_now_or_before is true if external-dns manages the records now, or did in the last run.
- name: Ensure the DNS records are present or absent
  ansible.builtin.include_tasks: records.yml
  when: ingress_provider == 'aws' or __ingress_dns_on_now_or_before or __ingress_dns_manual

- name: Ensure the image of the login proxy
  ansible.builtin.include_tasks: login.yml
  when: ingress_state == 'present' and ingress_login | length > 0

# The keys of all providers, then those of this provider (both in vars/main.yml), then the facts that the run found.
- name: Return the role's result
  ansible.builtin.set_fact:
    ingress_result: >-
      {{ __ingress_result_of_all | combine(__ingress_results[ingress_provider], __ingress_existing.found if ingress_provider == 'existing' else {})
         | combine({'dns': __ingress_dns_facts} if __ingress_dns_on else {})
         if ingress_state == 'present' else {'provider': ingress_provider} }}
