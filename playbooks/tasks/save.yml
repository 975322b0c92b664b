---
# For the end of each run that changes secrets, records or the CA. The caller may set __save_point, or __save_before.
- name: Ensure the secrets, records and images are saved
  slipway.platform.backup_state:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    point: "{{ __save_point | default('') }}"
    before: "{{ __save_before | default('') }}"
    # A store that is away must not fail a release that serves, and a cluster that pulls its state may be out of reach.
    required: >-
      {{ slipway_stage | default('') == 'backup'
         or (slipway_stage | default('') not in ['rollback', 'rollout', 'promote', 'drill'] and slipway.tree | length == 0) }}
  when: slipway_backups is defined and slipway.backups | length > 0 and 'backup' not in ansible_skip_tags
