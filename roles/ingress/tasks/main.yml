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
  ansible.builtin.include_tasks: "{{ __ingress_step }}"
  loop: "{{ __ingress_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __ingress_step}
  vars:
    __ingress_steps:
      - refuse.yml: "{{ __ingress_mistakes | length > 0 }}"
      - definitions.yml: "{{ __ingress_lacks_definitions }}"
      - files.yml: "{{ __ingress_has_files }}"
      # OpenShift's router is part of the cluster, and a team's own gateway is never removed.
      - "{{ [ingress_provider ~ '.yml'] if ingress_state == 'present' and ingress_provider != 'openshift' else [] }}"
      - absent.yml: "{{ ingress_state != 'present' and ingress_provider != 'existing' }}"
      - acme.yml: "{{ __ingress_runs and ingress_issuer == 'acme' }}"
      - dns/main.yml: "{{ ingress_state == 'present' and (ingress_provider == 'aws' or __ingress_dns_on or __ingress_dns_earlier | length > 0) }}"
      - dns/absent.yml: "{{ ingress_state != 'present' and (__ingress_dns_on or __ingress_dns_earlier | length > 0) }}"
      - dns/manual.yml: "{{ ingress_state == 'present' and __ingress_dns_manual }}"
      - login.yml: "{{ ingress_state == 'present' and ingress_login | length > 0 }}"

- name: Return the role's result
  ansible.builtin.set_fact:
    ingress_result: >-
      {{ __ingress_result_of_all | combine(__ingress_results[ingress_provider], __ingress_existing.found if ingress_provider == 'existing' else {})
         | combine({'dns': __ingress_dns_facts} if __ingress_dns_on else {})
         if ingress_state == 'present' else {'provider': ingress_provider} }}
