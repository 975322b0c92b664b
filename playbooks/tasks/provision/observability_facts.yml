---
# The role's defaults have the names of these settings. Inside the role, they would hide what `slipway` derives for an inventory that is silent,
# and an input can't be computed from `slipway` there: it would ask for itself.
- name: Set provider, profile, namespace and StorageClass as facts
  ansible.builtin.set_fact:
    __slipway_observability_provider: "{{ slipway.observability_provider }}"
    __slipway_observability_profile: "{{ slipway.observability_profile }}"
    __slipway_observability_namespace: "{{ slipway.namespaces.observability }}"
    __slipway_observability_class: "{{ observability_storage_class | default('') }}"
    __slipway_observability_earlier: "{{ observability_result | default({}) }}"
  tags: observability
