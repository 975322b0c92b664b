---
# Calls the role amqp. checks/score.yml sets __slipway_score.
- name: Ensure the RabbitMQ servers
  ansible.builtin.import_role:
    name: slipway.platform.amqp
    public: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
  vars:
    amqp_kubeconfig: "{{ slipway.kubeconfig }}"
    amqp_namespace: "{{ slipway.namespaces.amqp }}"
    amqp_store_namespace: "{{ slipway.namespaces.store }}"
    amqp_registry: "{{ slipway.registry }}"
    amqp_instances: "{{ __slipway_score.resources.amqp }}"
  tags: amqp
