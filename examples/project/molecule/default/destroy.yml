---
- name: Remove the cluster, its registry and its data
  ansible.builtin.import_playbook: slipway.platform.teardown
  vars:
    slipway_purge: true
    save: false
