---
- name: Sign the built images
  ansible.builtin.include_tasks: "{{ __image_signing_step }}"
  loop: "{{ __image_signing_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __image_signing_step}
  vars:
    __image_signing_steps:
      - uncommitted.yml: "{{ __image_built.unsigned | length > 0 }}"
      - signatures.yml: "{{ __image_built.to_sign | length > 0 }}"
  # In check mode, images that are still to be built cannot be signed.
  when: not (ansible_check_mode and __image_built.changed)
