---
- name: Ensure the programs of this profile
  ansible.builtin.include_tasks: "{{ __observability_file }}"
  loop: "{{ __observability_files | slipway.platform.steps }}"
  loop_control: {loop_var: __observability_file}
  vars:
    __observability_files:
      - unserved.yml: >-
          {{ __observability_steps == 'present' and observability_gateway | length > 0 and observability_hostname not in observability_gateway.hostnames }}
      - "{{ __observability_steps }}.yml"
      # Remove the parts of earlier settings last, so that the environment is never without alerts.
      - earlier.yml: >-
          {{ observability_earlier.namespace is defined and (observability_provider == 'aws' or observability_earlier.namespace != observability_namespace) }}
      - aws/absent.yml: "{{ observability_earlier.alarms is defined and observability_provider != 'aws' and observability_cluster.name is defined }}"

- name: Return the role's result
  ansible.builtin.set_fact:
    observability_result: "{{ __observability_result_of[__observability_steps] }}"
