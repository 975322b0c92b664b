---
# ansible-playbook playbooks/restore.yml -i prod -e service=hello -e to=2026-12-01T10:00:00Z [-e resource=db] [-e confirm=prod]
# Returns the data and the version of a service to a moment or a point, and keeps the old data. After an interruption, repeat the command.
# With -e keep_version=true, only the data returns.
# Without service, it rebuilds the whole environment: see rebuild.yml.
- name: Rebuild the environment
  ansible.builtin.import_playbook: rebuild.yml

- name: Restore a service
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: restore
    __if_asleep: wakes
    __restores: true
    slipway_needs: [cluster_result]
  pre_tasks:
    - name: Choose the host that acts
      ansible.builtin.import_tasks: tasks/preflight/one_host.yml

    - name: End this play if no service is named
      ansible.builtin.meta: end_play
      when: service is not defined

    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Restore beside the live data, and compare
      slipway.platform.backup_restore:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        service: "{{ service }}"
        resource: "{{ resource | default('') }}"
        to: "{{ to | default('') | string }}"
        damaged: "{{ damaged | default(false) }}"
        keep_version: "{{ keep_version | default(false) }}"
        gitops: "{{ slipway.gitops | length > 0 }}"
      register: __swap

    - name: Ask first, and swap
      when: not ansible_check_mode
      module_defaults:
        slipway.platform.backup_copy:
          environment: "{{ lookup('slipway.platform.backup_environment') }}"
          name: "{{ __swap.name }}"
        slipway.platform.deployed_admit:
          store: "{{ slipway.store }}"
          scope: "{{ __scope }}"
          admission: "{{ slipway.admission }}"
      block:
        - name: Check that no image of the earlier version is rejected
          slipway.platform.deployed_admit:
            revision: "{{ __swap.revision }}"
          when: __swap.revision | length > 0

        - name: Ask first, and record the change
          ansible.builtin.import_tasks: tasks/operations/confirmation.yml
          vars:
            __confirmation_action: "{{ __swap.change }}"
            __confirmation_always: true

        # First, so that no pod of the later version can start on the restored data.
        - name: Return to the version that served then
          when: __swap.revision | length > 0
          block:
            - name: Ensure that the soaks of the images to be replaced stop
              slipway.platform.deployed_publish:
                step: before
                store: "{{ slipway.store }}"
                scope: "{{ __scope }}"
                revision: "{{ __swap.revision }}"

            - name: Release the earlier version
              slipway.platform.backup_copy:
                step: version
                revision: "{{ __swap.revision }}"
                author: "{{ requester | default(__user_name) }}"

        - name: Replace the live data, and keep it
          slipway.platform.backup_copy:
            step: swap
          register: __swapped

      always:
        - name: Remove the copy that was not wanted
          slipway.platform.backup_copy:
            step: drop
          when: __swapped is not defined
          vars: {__slipway_deletes: true}

        - name: Tell the registry what runs
          ansible.builtin.include_tasks: tasks/deploy/publish_deployed.yml
          when: __swap.revision | length > 0

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
