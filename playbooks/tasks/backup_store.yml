---
# Before the roles with data. It has the tag kind, too, because a node that was stopped has lost the store's mount.
- name: Ensure the backup store
  ansible.builtin.include_role:
    name: slipway.platform.backup
    tasks_from: store
    apply: {tags: [backup, kind]}
  vars:
    backup_settings: "{{ slipway.backups }}"
    backup_new_store: "{{ new_store | default(false) }}"
  when: slipway.backups | length > 0
  tags: [backup, kind]
