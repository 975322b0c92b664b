---
# Copies settings into facts before the role observability runs. Inside the role, its defaults of the same names would
# hide what `slipway` derives when the inventory sets nothing. And an input that is computed from `slipway` there
# would refer to itself.
- name: Set provider, profile, namespace and StorageClass as facts
  ansible.builtin.set_fact:
    __slipway_observability_provider: "{{ slipway.observability_provider }}"
    __slipway_observability_profile: "{{ slipway.observability_profile }}"
    __slipway_observability_namespace: "{{ slipway.namespaces.observability }}"
    __slipway_observability_class: "{{ observability_storage_class | default('') }}"
    __slipway_observability_earlier: "{{ observability_result | default({}) }}"
  tags: observability
