---
- name: Bring back the secrets and records
  slipway.platform.backup_rebuild:
    step: records
