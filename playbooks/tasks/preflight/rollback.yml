---
# The checks of rollback.yml. A rollback must never wait for the backup storage, the gateway or the registries of
# others, so none of them is checked. vars.yml sets __takes_lease.
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
  when: slipway_state_dir is defined

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"
  vars:
    __first_check: {may_take_over: true}
    __restores: true

- name: Take the Lease
  ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
  when: __takes_lease

- name: Find the promoted services that stay at their version
  ansible.builtin.import_tasks: "{{ __tasks }}/state/find_promoted.yml"

- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"
