---
# Copies settings into facts before the role observability runs. Inside the role, its defaults of the same names would
# hide what `slipway` derives when the inventory sets nothing. And an input that is computed from `slipway` there
# would refer to itself.
- name: Set provider, profile, namespace and StorageClass as facts
  ansible.builtin.set_fact:
    __monitoring:
      provider: "{{ slipway.observability_provider }}"
      profile: "{{ slipway.observability_profile }}"
      namespace: "{{ slipway.namespaces.observability }}"
      storage_class: "{{ observability_storage_class | default('') }}"
      earlier: "{{ observability_result | default({}) }}"
  tags: observability
