---
# For the secrets among __secrets whose values people provide.
- name: Look for the values of the secrets
  slipway.platform.own_secret_info:
    store: "{{ slipway.secret_store }}"
    secrets: "{{ __secrets }}"
    cli_prefix: "{{ slipway.cli_prefix }}"
    playbook: "{{ lookup('slipway.platform.playbook_command', 'secret') }}"
  register: __slipway_values

- name: Stop if a secret has no value
  ansible.builtin.fail:
    msg: "{{ __slipway_values.report }}"
  when: __slipway_values.report | length > 0
