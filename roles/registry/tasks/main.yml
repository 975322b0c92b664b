---
- name: Ensure the registry of this provider
  ansible.builtin.include_tasks: "{{ __registry_step }}"
  loop: "{{ __registry_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __registry_step}
  vars:
    __registry_steps:
      - refuse.yml: "{{ __registry_mistakes | length > 0 }}"
      - "{{ registry_provider }}.yml"
