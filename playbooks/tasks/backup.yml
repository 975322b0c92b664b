---
- name: Ensure the backups
  ansible.builtin.include_role:
    name: slipway.platform.backup
    apply: {tags: backup, module_defaults: {slipway.platform.debian_image: "{{ slipway.pinned_images }}"}}
  vars:
    backup_settings: "{{ slipway.backups }}"
    backup_registry: "{{ slipway.registry }}"
  when: slipway.backups | length > 0
  tags: backup
