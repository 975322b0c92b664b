---
- name: Remove the environment's access to the backup storage, which stays
  slipway.platform.backup_store:
    backups: "{{ backup_settings }}"
    state: left
  vars: {__slipway_deletes: true}
