---
# Calls the role redis. checks/score.yml sets __slipway_score.
- name: Ensure the Redis instances
  ansible.builtin.import_role:
    name: slipway.platform.redis
    public: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.target: "{{ slipway.target }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
  vars:
    redis_kubeconfig: "{{ slipway.kubeconfig }}"
    redis_namespace: "{{ slipway.namespaces.redis }}"
    redis_store_namespace: "{{ slipway.namespaces.store }}"
    redis_registry: "{{ slipway.registry }}"
    redis_instances: "{{ __slipway_score.resources.redis }}"
  tags: redis
