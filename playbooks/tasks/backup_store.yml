---
# Before the roles with data, whose pods may wait for the store's mount.
- name: Ensure the backup store
  ansible.builtin.include_role:
    name: slipway.platform.backup
    tasks_from: store
    apply: {tags: backup}
  vars:
    backup_settings: "{{ slipway.backups }}"
    backup_new_store: "{{ new_store | default(false) }}"
  when: slipway.backups | length > 0
  tags: backup
