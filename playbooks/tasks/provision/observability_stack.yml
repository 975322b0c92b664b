---
# For a monitoring stack that the team runs itself. The first task sets __monitoring, and
# checks/score.yml sets __slipway_score.
- name: Read the settings of metrics and logs
  ansible.builtin.import_tasks: "{{ __tasks }}/provision/observability_facts.yml"

- name: Check that the team's stack can be used
  ansible.builtin.include_role:
    name: slipway.platform.observability
    tasks_from: stack.yml
    apply: {tags: observability}
  vars:
    observability_provider: "{{ __monitoring.provider }}"
    observability_profile: "{{ __monitoring.profile }}"
    observability_kubeconfig: "{{ slipway.kubeconfig }}"
    observability_namespace: "{{ __monitoring.namespace }}"
    observability_store_namespace: "{{ slipway.namespaces.store }}"
    observability_secret_files: "{{ slipway.stack.secret_files }}"
    observability_services: "{{ __slipway_score.services }}"
  tags: observability
