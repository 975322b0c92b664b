---
# Calls the role s3. checks/score.yml sets __slipway_score.
- name: Ensure the object storages
  ansible.builtin.import_role:
    name: slipway.platform.s3
    public: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.target: "{{ slipway.target }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
  vars:
    s3_kubeconfig: "{{ slipway.kubeconfig }}"
    s3_namespace: "{{ slipway.namespaces.s3 }}"
    s3_store_namespace: "{{ slipway.namespaces.store }}"
    s3_registry: "{{ slipway.registry }}"
    s3_instances: "{{ __slipway_score.resources.s3 }}"
  tags: s3
