---
# Stops the run, or says that it starts empty, if the backups or a final snapshot have data that the environment lacks.
# A run that does not reach all data sets __all_data to false.
# provision/cluster_ready.yml sets __start_begins when it repeats this check, right before the roles with data.
- name: Check that no saved data is absent
  slipway.platform.backup_start:
    environment: "{{ lookup('slipway.platform.backup_environment') }}"
    state_backend: "{{ slipway.state_backend }}"
    start: "{{ start | default('') }}"
    snapshot: "{{ postgres_snapshot | default('') }}"
    whole: "{{ __all_data | default(true) }}"
    begins: "{{ __start_begins | default(false) }}"
  register: __start
  when: slipway.backups | length > 0 or postgres_provider == 'rds'
