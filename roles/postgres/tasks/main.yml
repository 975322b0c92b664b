---
- name: Ensure the PostgreSQL server is {{ postgres_state }}
  ansible.builtin.include_tasks: "{{ __postgres_step }}"
  loop: "{{ __postgres_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __postgres_step}
  vars:
    __postgres_steps:
      - refuse.yml: "{{ __postgres_mistakes | length > 0 }}"
      - "{{ postgres_provider if postgres_state == 'present' else 'absent' }}.yml"

- name: Return the role's result
  ansible.builtin.set_fact:
    postgres_result: >-
      {{ __postgres_result | combine(__postgres_result_of[postgres_provider])
         if postgres_state == 'present' else {'provider': postgres_provider} }}
