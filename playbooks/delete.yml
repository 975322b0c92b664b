---
# ansible-playbook playbooks/delete.yml -i local -e database=orders-db [-e volume=orders-files] [-e copy=old261201100000] [-e confirm=prod]
# Deletes a database or a volume that no service uses, or the old data that a restore has kept, for good. site.yml and status.yml name those.
# tasks/deploy/unused_data.yml sets __unused.
- name: Delete unused data
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: delete
    __if_asleep: wakes
    slipway_needs: [cluster_result]
    __unused_delete: {database: "{{ database | default('') }}", volume: "{{ volume | default('') }}"}
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Check that the data is unused
      ansible.builtin.import_tasks: tasks/deploy/unused_data.yml
      vars:
        __unused_dry: true

    - name: Check that the kept copy exists
      slipway.platform.backup_copy: &copy
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        name: "{{ copy }}"
        step: delete
      check_mode: true
      changed_when: false
      when: copy is defined

    - name: Check that data is named
      ansible.builtin.assert:
        that: __unused.objects | length > 0 or copy is defined
        fail_msg: "add -e database=<name> or -e volume=<name>; unused: {{ __unused.unused | map(attribute='name') | join(', ') or 'nothing' }}"
        quiet: true

    - name: Ask first, and record the change
      ansible.builtin.import_tasks: tasks/operations/confirmation.yml
      vars:
        __confirmation_action: >-
          delete the unused data {{ (__unused.objects | map(attribute='name') + ([copy] if copy is defined else [])) | join(' and ') }}

    - name: Delete the data
      ansible.builtin.import_tasks: tasks/deploy/unused_data.yml

    - name: Delete the kept copy
      slipway.platform.backup_copy: *copy
      when: copy is defined
      vars: {__slipway_deletes: true}

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
