---
# For playbooks that need nothing of this machine, and only some of the settings.
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Check the inventory
  slipway.platform.preflight:
    environment: "{{ slipway_environment }}"
    inventory: true
