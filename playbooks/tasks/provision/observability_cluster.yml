---
# Runs before the gateway's role, which creates the namespace of the monitoring pages and may read its secrets.
# The first task sets __monitoring.
- name: Read the settings of metrics and logs
  ansible.builtin.import_tasks: "{{ __tasks }}/provision/observability_facts.yml"
  tags: ingress

- name: Check that the cluster can take metrics and logs
  ansible.builtin.include_role:
    name: slipway.platform.observability
    tasks_from: cluster.yml
    apply:
      tags: [ingress, observability]
      module_defaults:
        group/slipway.platform.target: "{{ slipway.target }}"
  vars:
    observability_provider: "{{ __monitoring.provider }}"
    observability_profile: "{{ __monitoring.profile }}"
    observability_kubeconfig: "{{ slipway.kubeconfig }}"
    observability_environment: "{{ slipway_environment }}"
    observability_services_namespace: "{{ slipway_namespace }}"
    observability_namespace: "{{ __monitoring.namespace }}"
    observability_storage_class: "{{ __monitoring.storage_class }}"
    observability_watched: "{{ slipway.watched }}"
    observability_cluster: "{{ slipway.observability_cluster }}"
  tags: [ingress, observability]
