---
- name: Ensure the CronJobs
  slipway.platform.backup_jobs:
    site: "{{ backup_site }}"
    namespace: "{{ backup_namespace }}"
    image: "{{ (backup_image or __backup_image.images.backup.reference) if backup_files else '' }}"
  register: __backup_jobs
