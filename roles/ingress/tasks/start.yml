---
# For a new cluster. The whole role follows, and waits for the pods.
- name: Start the gateway
  ansible.builtin.include_tasks: "{{ __ingress_step }}"
  loop: "{{ __ingress_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __ingress_step}
  vars:
    __ingress_waits: false
    __ingress_steps:
      - refuse.yml: "{{ __ingress_mistakes | length > 0 }}"
      - definitions.yml: "{{ __ingress_lacks_definitions }}"
      - files.yml: "{{ __ingress_has_files }}"
      - local.yml
