---
- name: Ensure the location and the schedules of Velero
  slipway.platform.backup_velero:
    state_backend: "{{ backup_home }}"
    backups: "{{ backup_settings }}"
    namespaces: "{{ backup_chart_namespaces }}"
    required: "{{ backup_velero_required }}"
  register: __backup_velero

- name: Return them in the role's result
  ansible.builtin.set_fact:
    backup_result: "{{ backup_result | default({}) | combine({'velero': __backup_velero.velero}) }}"
