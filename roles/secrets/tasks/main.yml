---
- name: Ensure the secrets are {{ secrets_state }}
  ansible.builtin.include_tasks: "{{ __secrets_step }}"
  loop: "{{ __secrets_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __secrets_step}
  vars:
    __secrets_steps:
      - "{{ __secrets_way if secrets_state == 'present' else 'absent' }}.yml"
      - waiting.yml: "{{ __secrets_waiting | length > 0 }}"

- name: Return the role's result
  ansible.builtin.set_fact:
    secrets_result: "{{ {'provider': secrets_provider} | combine(__secrets_result_of[__secrets_way] if secrets_state == 'present' else {}) }}"
