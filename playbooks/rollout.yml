---
# ansible-playbook playbooks/rollout.yml -i prod [-e rollout=pause|resume|abort|full] [-e service=shop] [-e release_patience=900]
# Resumes a rollout that has begun: canary or blue/green (docs/deliver/rollouts.md). Changes nothing if there is none.
# Exit status: 0 if all users get the new version, or if there is no rollout; 75 if it continues later; 2 if the new version was rolled back.
# The role release sets __release, and tasks/state/read_results.yml sets __slipway_returned.
- name: Resume the rollout
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: rollout
    __if_asleep: goes on # schedules run it all night
    __save_required: false
    __signs: environment
    slipway_reads: "{{ rollout is defined }}"
    slipway_needs: [cluster_result, ingress_result]
    __built_in: "{{ registry_result.host | default('') }}"
  pre_tasks:
    - name: Take the Lease, unless a person decides about the rollout
      ansible.builtin.import_tasks: tasks/preflight/rollout.yml

  tasks:
    - name: Stop if the environment sleeps, since it then has no rollout
      ansible.builtin.meta: end_play
      when: __slipway_returned.asleep | default('') | length > 0

    - name: Go on with the rollout
      block:
        - name: Carry out the steps that are due
          ansible.builtin.include_role:
            name: slipway.platform.release
            tasks_from: go_on
            apply: {tags: release}
          vars:
            release_kubeconfig: "{{ slipway.kubeconfig }}"
            release_environment: "{{ slipway_environment }}"
            release_namespace: "{{ slipway_namespace }}"
            release_gateway: "{{ ingress_result }}"
            release_psql: "{{ slipway.psql }}"
            release_tools: "{{ slipway.tools }}"
            release_links: "{{ slipway.follows_links }}"
            release_aws_profile: "{{ slipway.aws.profile }}"
            release_monitoring: "{{ observability_result | default({}) }}"
            # The images may come from site.yml, which builds them outside of the folder for promoted ones.
            release_registry: "{{ __promotion.registry | combine({'host': __built_in} if __promotion.to.startswith(__built_in ~ '/') else {}) }}"
            release_signer: "{{ __signer }}"
            release_rollout_signer: "{{ __signer }}"
            release_scope: {rejections: "{{ __promotion.rejections }}"}
            release_rollout: "{{ rollout | default('') }}"
            release_only: "{{ [service] if service is defined else [] }}"
            release_rollout_by: "{{ requester | default(__user_name) }}"
          tags: release
      always:
        - name: Tell the registry what runs
          ansible.builtin.import_tasks: tasks/deploy/publish_deployed.yml
          when: slipway.gitops | length == 0 and rollout | default('') != 'pause'

    - name: Remove the images of ended releases from those that the cluster admits
      ansible.builtin.import_tasks: tasks/deploy/admission.yml
      when: __release is changed # noqa: no-handler

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __release.summary }}"
      when: ansible_check_mode and not __release.waits
      vars: {__slipway_check_mode_message: true}

    - name: End the run if the rollout continues later
      ansible.builtin.include_tasks: tasks/deploy/rollout_waits.yml
      vars:
        __waits: "{{ __release }}"
      when: __release.waits
