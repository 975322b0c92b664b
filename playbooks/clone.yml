---
# ansible-playbook playbooks/clone.yml -i stage -e from=prod [-e service=hello] [-e resource=db] [-e confirm=stage]
# Replaces the data of this environment with a masked copy of another's, and keeps the old data. The inventory must allow it with slipway_clone.
- name: Clone the data of another environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    slipway.platform.backup_clone:
      environment: "{{ lookup('slipway.platform.backup_environment') }}"
      source: "{{ lookup('ansible.builtin.vars', 'from', default='') }}"
      settings: "{{ slipway_clone | default({}, true) }}"
      project_dir: "{{ slipway_project_dir }}"
      service: "{{ service | default('') }}"
      resource: "{{ resource | default('') }}"
  vars:
    slipway_stage: clone
    __if_asleep: wakes
    slipway_needs: [cluster_result]
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Check the source and the masks
      slipway.platform.backup_clone:
      check_mode: true
      changed_when: ansible_check_mode
      register: __clone

    # Before the copy: the data must not even reach an environment that was not meant.
    - name: Ask first, and record the change
      ansible.builtin.import_tasks: tasks/operations/confirmation.yml
      vars:
        __confirmation_action: "{{ __clone.change }}"
        __confirmation_always: true

    - name: Create a copy beside the live data
      slipway.platform.backup_clone:
      register: __clone
      when: not ansible_check_mode

    - name: Replace the live data, and keep it
      slipway.platform.backup_copy:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        name: "{{ __clone.name }}"
        step: swap
      when: not ansible_check_mode

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
