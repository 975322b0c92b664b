---
# A promotion without provisioning needs this, too, if it has added a volume.
- name: Ensure the backups
  ansible.builtin.import_tasks: "{{ __tasks }}/backup.yml"

- name: Save the result of that role
  ansible.builtin.include_tasks: "{{ __tasks }}/finalize/save_results.yml"
  vars:
    slipway_results: [backup_result]
  when: slipway.backups | length > 0
