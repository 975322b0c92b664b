---
- name: Ensure that the cluster admits the image with restic before the CronJobs name it
  ansible.builtin.import_tasks: admission.yml
  tags: backup
