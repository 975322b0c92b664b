---
# Calls the role observability. provision/observability_facts.yml sets __monitoring,
# provision/mesh_needed.yml sets __mesh_needed, and checks/score.yml sets __slipway_score.
- name: Find out whether the role's pods must stay in the mesh
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/mesh_needed.yml"
  when: observability_result.mesh | default(false, true) and not slipway.mesh.joins
  tags: observability

- name: Read the settings of metrics and logs
  ansible.builtin.import_tasks: "{{ __tasks }}/provision/observability_facts.yml"

- name: Ensure metrics, logs and alerts
  ansible.builtin.import_role:
    name: slipway.platform.observability
    public: false
    rolespec_validate: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.target: "{{ slipway.target }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
    slipway.platform.iam_role: "{{ slipway.iam }}"
  vars:
    observability_provider: "{{ __monitoring.provider }}"
    observability_profile: "{{ __monitoring.profile }}"
    observability_kubernetes_compiled: "{{ slipway.cluster.node_image | default('') == 'build' }}"
    observability_kubeconfig: "{{ slipway.kubeconfig }}"
    observability_registry: "{{ slipway.registry }}"
    observability_environment: "{{ slipway_environment }}"
    observability_services: "{{ __slipway_score.services }}"
    observability_services_namespace: "{{ slipway_namespace }}"
    observability_metrics: "{{ slipway.owned.metrics }}"
    observability_sleeps: "{{ slipway.sleep.allowed }}"
    observability_backups: "{{ backup_result.objectives | default({}) if slipway.backups else {} }}"
    observability_gateway: "{{ ingress_result }}"
    observability_hostname: "{{ slipway.observability_host }}"
    observability_namespace: "{{ __monitoring.namespace }}"
    observability_storage_class: "{{ __monitoring.storage_class }}"
    observability_watched: "{{ slipway.watched }}"
    observability_earlier: "{{ __monitoring.earlier }}"
    observability_store_namespace: "{{ slipway.namespaces.store }}"
    observability_cluster: "{{ slipway.observability_cluster }}"
    observability_database: "{{ postgres_result | default({}) }}"
    observability_secret_files: "{{ slipway.stack.secret_files }}"
    observability_mesh: "{{ slipway.mesh.joins or __mesh_needed.mesh | default(false) }}"
    observability_tags: "{{ slipway.tags }}"
  tags: observability
