---
# For teardown. `state: left` removes the environment's IAM roles, and the password in Secrets Manager.
- name: Remove the environment's access to the backup storage, which stays
  slipway.platform.backup_store:
    backups: "{{ backup_settings }}"
    state: left
  vars: {__slipway_deletes: true}
