---
- name: Save the rebuilt environment
  slipway.platform.backup_rebuild:
    step: finish
