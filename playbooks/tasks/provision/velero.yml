---
# Configures Velero. rebuild.yml sets __velero_required to false, so that the services come back without it.
- name: Ensure the location and the schedules of Velero
  ansible.builtin.include_role:
    name: slipway.platform.backup
    tasks_from: velero
    apply: {tags: backup}
  vars:
    backup_home: "{{ slipway.state_backend }}"
    backup_settings: "{{ slipway.backups }}"
    backup_chart_namespaces: "{{ slipway.velero.namespaces }}"
    backup_velero_required: "{{ __velero_required | default(true) }}"
  tags: backup
