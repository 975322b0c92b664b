---
# backup_files is true if a backup target needs restic in a pod. Otherwise the role removes its CronJobs.
- name: Ensure the image of the CronJobs
  ansible.builtin.include_tasks: image.yml
  when: backup_files and not backup_image

- name: Ensure the CronJobs
  slipway.platform.backup_jobs:
    environment: "{{ backup_site }}"
    namespace: "{{ backup_namespace }}"
    chart_namespaces: "{{ backup_chart_namespaces }}"
    image: "{{ (backup_image or __backup_image.images.backup.reference) if backup_files else '' }}"
  register: __backup_jobs

- name: Return the parts in the role's result
  ansible.builtin.set_fact:
    backup_result: "{{ backup_result | default({}) | combine({'backups': __backup_jobs.backups, 'scheduled': __backup_jobs.scheduled}) }}"
