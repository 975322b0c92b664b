---
- name: Check that no migration is forced
  ansible.builtin.fail:
    msg: >-
      migrate_again has no effect with GitOps; delete the Job of the migration in the cluster,
      and the controller starts it again (docs/deliver/gitops.md)
  when: release_migrate_again | length > 0

# Variables of a service become ConfigMaps, which everybody who reads the repository can read.
- name: Check that no variable of a service is encrypted in the inventory
  ansible.builtin.assert:
    that: __release_vaulted | length == 0
    fail_msg: >-
      {{ __release_vaulted | join(', ') }}: the variables of a service are written as plain text, but the inventory encrypts this value; give it to the service
      as a resource of type secret (docs/services/score.md)
    quiet: true

- name: Read the guards of the services
  slipway.platform.score_info:
    services: "{{ release_services }}"
    project_dir: "{{ release_project_dir }}"
    namespace: "{{ release_namespace }}"
    domain: "{{ release_domain }}"
    resources: "{{ release_resources }}"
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
    encrypted: "{{ __release_outputs | select('ansible.builtin.vault_encrypted') | list }}"
  register: __release
