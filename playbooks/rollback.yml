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
    slipway_needs: [cluster_result]
  module_defaults:
    slipway.platform.serving_admit:
      store: "{{ slipway.store }}"
      scope: "{{ __slipway_scope }}"
      admission: "{{ slipway.admission }}"
      revision: "{{ revision | default('previous') }}"
    slipway.platform.release:
      kubeconfig: "{{ slipway.kubeconfig }}"
      name: "{{ slipway_namespace }}"
      namespace: "{{ slipway_namespace }}"
      revision: "{{ revision | default('previous') }}"
      author: "{{ requester | default(__slipway_user) }}"
  pre_tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml

    - name: Check that runs release the services
      ansible.builtin.assert:
        that: slipway.tree | length == 0
        fail_msg: >-
          the cluster of {{ slipway_environment }} pulls its state (slipway_tree), and would undo this; return to an earlier version with:
          {{ lookup('slipway.platform.playbook_command', 'promote', rollback=true, version='<the version before>') }}
        quiet: true

  tasks:
    - name: Take the Lease from another run, if the rollback is possible
      when: take_over | default(false) | bool and not ansible_check_mode
      block:
        - name: Look for rejected images
          slipway.platform.serving_admit:

        - name: Try the rollback without a change
          slipway.platform.release:
          check_mode: true

        # A skipped import would overwrite __slipway_lease.
        - name: Take the Lease over
          ansible.builtin.include_tasks: tasks/lease.yml

    - name: Check that no image of that release is rejected
      slipway.platform.serving_admit:

    - name: Ensure that the soaks of the images to be replaced stop
      slipway.platform.serving_publish:
        step: before
        store: "{{ slipway.store }}"
        scope: "{{ __slipway_scope }}"
        revision: "{{ revision | default('previous') }}"

    - name: Roll back
      block:
        - name: Wake the databases, but not the version that goes
          ansible.builtin.include_tasks: tasks/waking.yml
          vars:
            __sleep_databases_only: true
          when: __slipway_lease.asleep | default('') | length > 0

        - name: Roll back the release
          slipway.platform.release:
          register: __slipway_rollback
      always:
        - name: Tell the registry what runs
          ansible.builtin.import_tasks: tasks/follow.yml

        - name: Wake the rest of the environment
          ansible.builtin.include_tasks: tasks/waking.yml
          when: __slipway_lease.asleep | default('') | length > 0

    - name: Remove the images of ended releases from those that the cluster admits
      ansible.builtin.import_tasks: tasks/admission.yml

    - name: Check the autoscalers
      ansible.builtin.import_tasks: tasks/autoscalers.yml

    - name: Read the running release
      slipway.platform.release_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        name: "{{ slipway_namespace }}"
        namespace: "{{ slipway_namespace }}"
      register: __slipway_running

    - name: Show the running release
      ansible.builtin.debug:
        msg: "{{ [__head] + __lines }}"
      vars:
        __head: "{{ slipway_namespace }} serves revision {{ __slipway_running.revision }}, after {{ __slipway_rollback.seconds }} s"
        __names: "{{ __slipway_running.services.keys() | list }}"
        __tagged: "{{ dict(__names | product([{'tag': ''}])) | combine(__slipway_running.images) }}" # an image that score.yaml names has no version
        __versions: "{{ __names | map('extract', __tagged) | map(attribute='tag') | list }}"
        __images: "{{ __slipway_running.services.values() | map(attribute='image') | list }}"
        __lines: "{{ __names | zip(__versions) | map('join', ' ') | map('trim') | zip(__images) | map('join', ': ') | list }}"

    - name: End the stage
      ansible.builtin.import_tasks: tasks/end.yml
