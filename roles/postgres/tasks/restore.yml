---
# A backup may need another major version than the one that was chosen. The first task then restores nothing, records
# that version and returns `again`. images.yml chooses anew, which changes __postgres_objects for the second attempt.
- name: Ensure the restored data on an empty volume
  slipway.platform.postgres_recover: &recover
    backups: "{{ postgres_backups }}"
    server: "{{ __postgres_objects | selectattr('kind', '==', 'StatefulSet') | first }}"
    history: "{{ postgres_restore.history | default('') }}"
    to: "{{ postgres_restore.to | default('latest', true) }}"
    namespaces: "{{ postgres_databases | map(attribute='namespace') | unique | list }}"
    pull_secret_file: "{{ postgres_registry.pull_secret_file | default('') }}"
  register: __postgres_recovered

- name: Ensure the images for the backup's version
  ansible.builtin.include_tasks: images.yml
  when: __postgres_recovered.again

- name: Ensure the restored data with the backup's version
  slipway.platform.postgres_recover: *recover
  when: __postgres_recovered.again

- name: Ensure the data is ready for the new version
  ansible.builtin.include_tasks: upgrade.yml
  when: __postgres_version.upgrade_from is not none
