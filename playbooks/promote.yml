---
# ansible-playbook promote.yml -i prod -e version=v1.4.0 [-e candidate=v1.4.0-rc.2] [-e service=hello]
#   --check [-e save=plan.json]   show the plan, and save it; change nothing
#   -e plan=plan.json             carry out exactly this plan, or report what has changed since
#   -e provision=true             after the gates, first create or update what the version needs; the plan covers that change
#   -e commit=1a2b3c4             for pipelines: a missing build, verification or approval is a "not yet"
#   -e resume=true                for schedules: go on with the waiting plan, and begin no other
#   -e rollback=true              return to a version that was recorded here before: -e version=v1.3.0 -e rollback=true
# Exit status: 0 if the promotion is done (with --check: allowed), 75 if a gate says "not yet", 2 if a gate says no or a task failed.
# _environment/model/promotion.py decides the steps (__course). tasks/promote/plan.yml sets __plan.
- name: Promote images into the next environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/promote.yml]
  vars:
    slipway_stage: promote
    slipway_results: [release_result]
    __course: "{{ lookup('slipway.platform.promotion', 'course') }}"
    __coming: "{{ lookup('slipway.platform.promotion', 'release') }}"
    release_images: "{{ __coming.images }}"
    release_services: "{{ __coming.services }}"
    release_imported: "{{ __coming.imported }}"
    release_only: "{{ __coming.only }}"
    release_registry: "{{ __promotion.registry }}"
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    group/slipway.platform.registry_access: "{{ __promotion.access }}"
    slipway.platform.promotion_waiting: "{{ __promotion.waiting }}"
    slipway.platform.image_import: "{{ __promotion.tagged }}"
  tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/promote.yml

    - name: Plan the promotion, and ask every gate
      ansible.builtin.import_tasks: tasks/promote/plan.yml
      vars: {__slipway_doing: planning}

    - name: Check the verdict on a version that is already released
      ansible.builtin.include_tasks: tasks/promote/verdict.yml
      when: __plan.stands or (__plan.recorded and ansible_check_mode)

    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: __plan.stands

    - name: Stop unless every gate is open
      ansible.builtin.import_tasks: tasks/promote/wait.yml

    - name: Take the Lease from another run, now that the rollback is allowed
      ansible.builtin.include_tasks: tasks/state/lease.yml
      when: take_over | default(false) | bool

    - name: Provision what the version needs
      ansible.builtin.include_tasks: tasks/promote/provision.yml
      vars: {__slipway_doing: provisioning}
      when: __course.provisions and not __plan.recorded

    - name: Copy the images, release and verify them
      ansible.builtin.include_tasks: tasks/promote/release.yml
      when: not __plan.recorded

    - name: Record the promotion, and clean up
      ansible.builtin.import_tasks: tasks/promote/record.yml
      vars: {__slipway_doing: recording}

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml

    - name: Show the promoted images
      ansible.builtin.debug:
        msg: "{{ lookup('slipway.platform.promotion', 'ending').lines }}"
      vars: {__slipway_heading: The promoted images, __slipway_closes: true}

    - name: Check the verdict
      ansible.builtin.import_tasks: tasks/promote/verdict.yml

    - name: Check the first backups
      ansible.builtin.import_tasks: tasks/finalize/first_backups.yml
