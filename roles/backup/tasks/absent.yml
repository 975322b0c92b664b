---
- name: Remove the environment's access to the store, which stays
  slipway.platform.backup_store:
    backups: "{{ backup_settings }}"
    state: left
