---
# Stops the run, or says that it starts empty, if the store or a final snapshot has data that the environment lacks.
# A run that does not reach all data sets __all_data to false.
- name: Check that no saved data is absent
  slipway.platform.backup_start:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    start: "{{ start | default('') }}"
    snapshot: "{{ postgres_snapshot | default('') }}"
    whole: "{{ __all_data | default(true) }}"
    begins: "{{ __start_begins | default(false) }}"
  register: __slipway_start
  when: slipway.backups | length > 0 or postgres_provider == 'rds'
