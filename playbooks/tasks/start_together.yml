---
- name: Start the first pods, without waiting for them
  ansible.builtin.include_tasks: "{{ __slipway_started }}"
  loop: "{{ slipway.steps.starts }}"
  loop_control: {loop_var: __slipway_started}
  vars: {__slipway_part: start}
