---
- name: Ensure the image with restic
  ansible.builtin.include_tasks: "{{ __tasks }}/deploy/backup_image.yml"
  when: slipway.saves_files
  tags: backup

- name: Ensure that the cluster admits the image with restic before the CronJobs name it
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/admission.yml"
  when: slipway.saves_files
  tags: backup

- name: Ensure the backups
  ansible.builtin.import_role:
    name: slipway.platform.backup
    public: false
    rolespec_validate: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
  vars:
    backup_settings: "{{ slipway.backups }}"
    backup_registry: "{{ slipway.registry }}"
    backup_site: "{{ lookup('slipway.platform.backup_environment') }}"
    backup_namespace: "{{ slipway.namespaces.backup }}"
    backup_chart_namespaces: "{{ slipway.velero.namespaces }}"
    backup_files: "{{ slipway.saves_files }}"
    backup_image: "{{ slipway.backups.image | default('') }}"
  tags: backup
