---
- name: Ensure the backups
  ansible.builtin.include_role:
    name: slipway.platform.backup
    apply: {tags: backup, module_defaults: {slipway.platform.debian_image: "{{ slipway.pinned_images }}"}}
  vars:
    backup_settings: "{{ slipway.backups }}"
    backup_registry: "{{ slipway.registry }}"
    backup_site: "{{ lookup('slipway.platform.site') }}"
    backup_namespace: "{{ slipway.namespaces.backup }}"
    backup_files: "{{ slipway.saves_files }}"
  # Without backups, the role removes the CronJobs of an earlier run.
  when: slipway.backups | length > 0 or (backup_result | default({})).scheduled | default([]) | length > 0
  tags: backup
