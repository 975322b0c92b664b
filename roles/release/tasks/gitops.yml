---
- name: Check that no migration is forced
  ansible.builtin.fail:
    msg: >-
      migrate_again has no effect with GitOps; delete the Job of the migration in the cluster,
      and the controller starts it again (docs/deliver/gitops.md)
  when: release_migrate_again | length > 0

# A guard protects a release, as a canary does. The next task refuses those that GitOps would ignore, unless waived.
- name: Read the guards of the services
  slipway.platform.score_info:
    services: "{{ release_services }}"
    project_dir: "{{ release_project_dir }}"
    namespace: "{{ release_namespace }}"
    domain: "{{ release_domain }}"
    resources: "{{ release_resources }}"
    warn: false
  register: __release_described

- name: Write the release as files
  slipway.platform.manifest_tree:
    tree: "{{ release_tree }}"
    environment: "{{ release_environment }}"
    namespace: "{{ release_namespace }}"
    definitions: "{{ release_definitions or __release_rendered.definitions }}"
    others: "{{ release_tree_objects }}"
    charts: "{{ release_tree_charts }}"
    delivered: "{{ release_secrets | map(attribute='secret') | unique | list }}"
    services: "{{ __release_described.services }}"
    flagger: "{{ release_flagger | combine({'at_once': release_rollout == 'full'}) }}"
    has_run: "{{ release_definitions | length > 0 or release_scope.promotion.rollback | default(false) }}"
  register: __release
