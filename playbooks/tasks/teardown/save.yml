---
# Makes the last backup before a teardown. state/read_results.yml sets __slipway_returned.
- name: Save the data, secrets and records
  when: __teardown_saves or postgres_provider == 'rds'
  vars:
    __teardown_saves: "{{ slipway.backups | length > 0 and save | default(true) | bool }}"
  block:
    - name: Read the results of the roles
      ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"

    # RDS takes no final snapshot of a stopped instance either.
    - name: Wake the environment first
      ansible.builtin.include_tasks: "{{ __tasks }}/sleep/waking.yml"
      when: __slipway_returned.asleep | length > 0 and not ansible_check_mode

    - name: Create the last restore point
      ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_state.yml"
      when: __teardown_saves and not (ansible_check_mode and __slipway_returned.asleep)
      vars:
        __save_before: teardown
