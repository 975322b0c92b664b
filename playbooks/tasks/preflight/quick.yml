---
# For playbooks that must not wait for another run. They take no Lease, and so must not save: that run may be halfway through a change.
- name: Check the inventory
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/inventory_only.yml"

- name: Read the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
