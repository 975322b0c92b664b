---
- name: Save the data, secrets and records
  when: slipway_backups is defined and save | default(true) | bool
  block:
    - name: Read the results of the roles
      ansible.builtin.import_tasks: ../returned.yml

    - name: Create the last point
      ansible.builtin.import_tasks: ../save.yml
      vars:
        __save_before: teardown
