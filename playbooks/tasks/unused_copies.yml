---
- name: Name the old data that restores and clones have kept
  slipway.platform.backup_copy:
    site: "{{ lookup('slipway.platform.site') }}"
  failed_when: false
