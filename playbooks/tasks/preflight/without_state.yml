---
# Ends a run in check mode whose user may not read the state. Further tasks would plan a new environment, although one
# may exist.
- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"

- name: Say that the plan is unknown
  ansible.builtin.debug:
    msg: the inventory and the services' files have no mistakes; it is unknown what a run would change
  vars: {__slipway_check_mode_message: true}

- name: Note that later plays have nothing to compare with
  ansible.builtin.set_fact:
    __slipway_without_state: true

- name: End the check
  ansible.builtin.meta: end_host
