---
# Comes before provisioning. Sets __provisioning.left_out if no input has changed, and the play sets __only_if_needed.
- name: Compare the inputs with those of the last complete provisioning
  slipway.platform.provisioned:
    store: "{{ slipway.store }}"
    inputs: "{{ lookup('slipway.platform.infrastructure', 'digest') }}"
    if_needed: "{{ __only_if_needed }}"
  register: __provisioning
  when: __lease.held | default(false)

- name: Do only what every release needs
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/left_out.yml"
  when: __provisioning.left_out | default(false)
