---
# ansible-playbook playbooks/rollback.yml -i local [-e revision=3] [-e take_over=true]
# Rolls all services back together, to the previous release or to the given revision.
# It refuses a release with a rejected image. If the registry can't tell that, -e unchecked=true goes on without its answer.
- name: Roll back to an earlier release
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: rollback
    __if_asleep: goes on # it wakes around its release, so that the version which it removes never starts
    __save_required: false
    slipway_needs: [cluster_result]
    # The modules refuse "", but would treat a null as an option that is not set.
    __revision: "{{ '' if revision | default('') is none else revision | default('previous') }}"
  module_defaults:
    slipway.platform.deployed_admit:
      store: "{{ slipway.store }}"
      scope: "{{ __scope }}"
      admission: "{{ slipway.admission }}"
      revision: "{{ __revision }}"
    slipway.platform.release:
      kubeconfig: "{{ slipway.kubeconfig }}"
      name: "{{ slipway_namespace }}"
      namespace: "{{ slipway_namespace }}"
      revision: "{{ __revision }}"
      psql: "{{ slipway.psql }}"
      ask:
        gateway: "{{ ingress_result | default({}) }}"
        tools: "{{ slipway.tools }}"
      author: "{{ requester | default(__user_name) }}"
      migrate_command: "{{ lookup('slipway.platform.playbook_command', 'site', migrate_again='SERVICE') }}"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/rollback.yml

    - name: Check that the environment does not use GitOps
      ansible.builtin.assert:
        that: slipway.gitops | length == 0
        fail_msg: >-
          {{ slipway_environment }} uses GitOps (slipway_tree), whose controller would undo this; return to an earlier version with:
          {{ lookup('slipway.platform.playbook_command', 'promote', rollback=true, version='<the version before>') }}
        quiet: true

  tasks:
    - name: Take the Lease from another run, if the rollback is possible
      when: take_over | default(false) | bool and not ansible_check_mode
      block:
        - name: Look for rejected images
          slipway.platform.deployed_admit:

        - name: Try the rollback without a change
          slipway.platform.release:
          check_mode: true

        # A skipped import would overwrite __lease.
        - name: Take the Lease over
          ansible.builtin.include_tasks: tasks/state/lease.yml

    - name: Check that no image of that release is rejected
      slipway.platform.deployed_admit:

    - name: Ensure that the soaks of the images to be replaced stop
      slipway.platform.deployed_publish:
        step: before
        store: "{{ slipway.store }}"
        scope: "{{ __scope }}"
        revision: "{{ __revision }}"

    - name: Roll back
      block:
        - name: Wake the databases, but not the version that is being replaced
          ansible.builtin.include_tasks: tasks/sleep/waking.yml
          vars:
            __sleep_databases_only: true
          when: __lease.asleep | default('') | length > 0

        - name: Roll back the release
          slipway.platform.release:
          register: __rollback
      always:
        - name: Tell the registry what runs
          ansible.builtin.import_tasks: tasks/deploy/publish_deployed.yml

        - name: Wake the rest of the environment
          ansible.builtin.include_tasks: tasks/sleep/waking.yml
          when: __lease.asleep | default('') | length > 0

    - name: Remove the images of ended releases from those that the cluster admits
      ansible.builtin.import_tasks: tasks/deploy/admission.yml

    - name: Check the autoscalers
      ansible.builtin.import_tasks: tasks/checks/autoscalers.yml

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __rollback.summary }}"
      vars: {__slipway_check_mode_message: true}

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
