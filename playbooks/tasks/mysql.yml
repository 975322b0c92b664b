---
# Calls the role mysql. checks/score.yml sets __slipway_score.
- name: Ensure the MariaDB servers
  ansible.builtin.import_role:
    name: slipway.platform.mysql
    public: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.target: "{{ slipway.target }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
  vars:
    mysql_kubeconfig: "{{ slipway.kubeconfig }}"
    mysql_namespace: "{{ slipway.namespaces.mysql }}"
    mysql_store_namespace: "{{ slipway.namespaces.store }}"
    mysql_registry: "{{ slipway.registry }}"
    mysql_instances: "{{ __slipway_score.resources.mysql }}"
  tags: mysql
