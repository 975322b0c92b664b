---
# ansible-playbook playbooks/load.yml -i prod -e file=old.dump [-e service=hello] [-e resource=db] [-e confirm=prod]
# Replaces the data of a service's database with a dump, and keeps the old data. After an error or an interruption, the old data is whole.
- name: Load a dump
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.postgres_load:
      kubeconfig: "{{ slipway.kubeconfig }}"
      namespace: "{{ postgres_result.psql.namespace | default(omit) }}"
      pod: "{{ postgres_result.psql.pod | default(omit) }}"
      administrator: "{{ postgres_result.psql.administrator | default(omit) }}"
      bindings: "{{ postgres_result.bindings | default([]) }}"
      service: "{{ service | default('') }}"
      resource: "{{ resource | default('') }}"
      file: "{{ file | default('') }}"
  vars:
    slipway_stage: load
    __if_asleep: wakes
    slipway_needs: [cluster_result, postgres_result]
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Check the file and the service
      slipway.platform.postgres_load:
      check_mode: true
      changed_when: false
      register: __load

    - name: Ask first, and record the change
      ansible.builtin.import_tasks: tasks/operations/confirmation.yml
      vars:
        __confirmation_action: "{{ __load.change }}"

    - name: Replace the database with the dump
      slipway.platform.postgres_load:
      register: __loaded

    - name: Record the old data, so that it can return
      slipway.platform.backup_copy:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        name: "{{ __loaded.kept }}"
        database: "{{ __loaded.database }}"
        step: record
      when: not ansible_check_mode

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
