---
# site.yml calls this when a service fails. The module then tries the pod network even if nothing has changed.
# The whole role has run before.
- name: Check that the pods reach each other
  ansible.builtin.import_tasks: cluster.yml
  module_defaults:
    slipway.platform.kind_cluster: {recheck_network: true}
