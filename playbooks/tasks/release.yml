---
# Calls the role release, which sets __release and __release_leaving. The caller sets release_services and
# release_images; the play may set __applies_score, and render.yml sets __gitops. Check mode only shows the changes.
# promote/plan.yml sets __plan, and vars.yml sets __signer, __scope and __user_name.
- name: Release the services
  tags: release
  block:
    - name: Release the services
      ansible.builtin.import_role:
        name: slipway.platform.release
        public: false
        rolespec_validate: false
      vars:
        release_kubeconfig: "{{ slipway.kubeconfig }}"
        release_environment: "{{ slipway_environment }}"
        release_namespace: "{{ slipway_namespace }}"
        release_domain: "{{ slipway.domain }}"
        release_project_dir: "{{ slipway_project_dir }}"
        release_earlier: "{{ release_result.services | default({}) }}"
        release_resources: "{{ slipway_resources | default([]) }}"
        release_bindings: "{{ slipway.providing }}"
        release_secrets: "{{ secrets_result.delivered }}"
        release_gateway: "{{ ingress_result }}"
        release_telemetry: "{{ slipway.telemetry }}"
        release_aws_profile: "{{ slipway.aws.profile }}"
        release_monitoring: "{{ observability_result | default({}) }}"
        release_rollout_signer: "{{ __signer }}"
        # verify.yml has a switch of the same name. The way back to an earlier version needs no steps.
        release_rollout: >-
          {{ rollout if rollout | default('') in ['pause', 'resume', 'abort', 'full'] else 'full' if rollback | default(false) | bool else '' }}
        release_rollout_by: "{{ requester | default(__user_name) if release_rollout else '' }}"
        release_author: "{{ __plan.plan.requester | default(requester) | default(__user_name) }}"
        release_store: "{{ slipway.store }}"
        # Nothing may keep a rollback waiting.
        release_backups: >-
          {{ lookup('slipway.platform.backup_environment')
          if slipway.backups and not (unsaved | default(false) | bool or rollback | default(false) | bool) else {} }}
        release_migrate_again: "{{ slipway.migrate_again }}"
        release_migrate_command: "{{ lookup('slipway.platform.playbook_command', 'site', migrate_again='SERVICE') }}"
        release_psql: "{{ slipway.psql }}"
        release_tools: "{{ slipway.tools }}"
        release_links: "{{ slipway.follows_links }}"
        release_undo: "{{ not rollback | default(false) | bool }}"
        release_restoring: "{{ rollback | default(false) | bool or not __applies_score | default(false) }}"
        release_scope: "{{ __scope }}"
        release_admission: "{{ slipway.admission }}"
        release_mesh: "{{ slipway.mesh.release }}"
        release_patches: "{{ slipway.patches.services }}"
        release_aws_region: "{{ slipway.aws.region }}"
        release_dns: "{{ slipway.cluster.dns | default([]) }}"
        release_zones: "{{ slipway.cluster.zones_on_demand | default([]) }}"
        release_zone_spread: "{{ 'required' if slipway.cluster.zones | default([]) else 'preferred' }}"
        release_shared_storage_class: "{{ slipway.cluster.shared_storage_class | default('') }}"
        release_pull_secret_file: "{{ registry_result.pull_secret_file }}"
        release_tree: "{{ __gitops | default(slipway.gitops) }}"
        release_tree_charts: "{{ slipway.charts | selectattr('pulled', 'defined') if release_tree else [] }}"
        # render.yml changes nothing in the cluster.
        release_flagger: "{{ slipway.flagger | combine({} if __gitops is defined else {'kubeconfig': slipway.kubeconfig}) }}"
        release_tree_objects: >-
          {{ secrets_result.objects | default(undef('deliver the secrets again first, with `site.yml --tags secrets`:
          the stored result of that role lacks their manifests')
          if release_tree and secrets_result.provider | default('') == 'aws' else []) }}
      tags: release
  always:
    - name: Ensure that the cluster admits no image of a failed release
      ansible.builtin.import_tasks: "{{ __tasks }}/deploy/admission.yml"
      when: __release | default({}) is failed

    # A cluster that pulls its state runs the release later, so verify.yml does this.
    - name: Tell the registry what runs
      ansible.builtin.import_tasks: "{{ __tasks }}/deploy/publish_deployed.yml"
      when:
        - __gitops | default(slipway.gitops) | length == 0
        - __signer | length > 0 or promotion_moving_tags is defined or __release_leaving.published | default([]) != []

- name: Check the autoscalers
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/autoscalers.yml"
  tags: release

- name: End the run if the rollout continues later
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/deploy/rollout_waits.yml"
    apply: {tags: release}
  vars:
    __waits: "{{ release_result.rollout | default({}) }}"
  when: __waits | length > 0
  tags: release
