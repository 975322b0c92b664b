---
# Begins a rollout with the rendered manifests, or resumes one without them (playbooks/rollout.yml).
# `word` is a person's decision: pause, resume, abort or full. cluster.yml explains `ask` and `way_back`.
- name: Roll the services out step by step
  slipway.platform.rollout:
    kubeconfig: "{{ release_kubeconfig }}"
    name: "{{ release_namespace }}"
    namespace: "{{ release_namespace }}"
    definitions: "{{ __release_rendered.definitions | default([]) }}"
    secret_files: "{{ __release_secret_files if release_pull_secret_file and __release_rendered is defined else [] }}"
    timeout: "{{ release_timeout }}"
    force: "{{ release_force }}"
    author: "{{ release_author }}"
    migrate_again: "{{ release_migrate_again }}"
    migrate_command: "{{ release_migrate_command }}"
    psql: "{{ release_psql }}"
    ask: "{{ __release_ask }}"
    way_back: "{{ __release_saved.way_back | default('') }}"
    strategies: "{{ __release_rendered.strategies | default([]) }}"
    only: "{{ release_only }}"
    monitoring: "{{ release_monitoring }}"
    load_balancer: "{{ {'arn': release_gateway.address.arn | default(''), 'profile': release_aws_profile} }}"
    routed_seconds: "{{ release_gateway.routed_seconds | default(omit) }}"
    ca_file: "{{ release_gateway.ca_file | default(omit, true) }}"
    word: "{{ release_rollout | default(omit, true) }}"
    by: "{{ release_rollout_by }}"
    patience: "{{ release_patience }}"
    signer: "{{ release_rollout_signer | default(omit, true) }}"
    environment: "{{ release_environment }}"
    registry: "{{ release_registry }}"
    rejections: "{{ release_scope.rejections | default({}) }}"
  vars: {__slipway_doing: rolling out}
  register: __release
