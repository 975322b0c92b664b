---
# The opening of every play. The row of slipway_stage in _environment/model/stages.py says which of these steps it has.
- name: Choose the host that acts
  ansible.builtin.import_tasks: one_host.yml

- name: Check the inventory
  ansible.builtin.import_tasks: "{{ 'inventory.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Check the inventory, and that no setting is missing
  ansible.builtin.import_tasks: "{{ 'settings.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Check and lock the environment for its removal
  ansible.builtin.import_tasks: "{{ 'teardown/lock.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Read the results of the roles
  ansible.builtin.import_tasks: "{{ 'returned.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Check that a report about the environment can be written
  ansible.builtin.import_tasks: "{{ 'check_page.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ 'preflight.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Check everything, take the Lease unless the run only reads, and read the services
  ansible.builtin.import_tasks: "{{ 'prepare.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Prepare a rollout, but not a person's decision about it
  ansible.builtin.import_tasks: "{{ 'steering.yml' | slipway.platform.in_stage(slipway_stage) }}"
