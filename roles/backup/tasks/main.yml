---
- name: Ensure the CronJobs and their image
  ansible.builtin.include_tasks: "{{ __backup_step }}"
  loop: "{{ __backup_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __backup_step}
  vars:
    __backup_steps:
      - image.yml: "{{ backup_files and not backup_image }}"
      - jobs.yml

- name: Return the parts in the role's result
  ansible.builtin.set_fact:
    backup_result: "{{ backup_result | default({}) | combine({'backups': __backup_jobs.backups, 'scheduled': __backup_jobs.scheduled}) }}"
