---
- name: Check that postgres_parameters leave archiving to the backups
  ansible.builtin.assert:
    that: __postgres_in_the_way | length == 0
    fail_msg: "postgres_parameters has {{ __postgres_in_the_way | join(' and ') }}, but backups set how the server archives its log: remove that"
    quiet: true
  vars:
    __postgres_in_the_way: >-
      {{ postgres_parameters | map('lower') | select('in', ['archive_mode', 'archive_command', 'archive_library']) | list
         + (['wal_level minimal'] if postgres_parameters.wal_level | default('') == 'minimal' else []) }}

- name: Ensure the server's access to the backup store
  slipway.platform.backup_access:
    backups: "{{ postgres_backups }}"
    namespace: "{{ postgres_namespace }}"
    repository: postgres
    program: pgbackrest
  register: __postgres_access

- name: Restore the server
  when: postgres_restore | length > 0
  block:
    - name: Ensure the restored data on an empty volume
      slipway.platform.postgres_recover: &recover
        backups: "{{ postgres_backups }}"
        server: "{{ __postgres_objects | selectattr('kind', '==', 'StatefulSet') | first }}"
        history: "{{ postgres_restore.history | default('') }}"
        to: "{{ postgres_restore.to | default('latest', true) }}"
        pull_secret_file: "{{ postgres_registry.pull_secret_file | default('') }}"
      register: __postgres_recovered

    - name: Ensure the images for the backup's version
      ansible.builtin.include_tasks: images.yml
      when: __postgres_recovered.again

    - name: Ensure the restored data with the backup's version
      slipway.platform.postgres_recover: *recover
      when: __postgres_recovered.again
