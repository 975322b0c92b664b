---
# For the end of each run that changes secrets, records or the CA. The caller may set __save_point, or __save_before.
- name: Ensure the secrets, records and images are saved
  slipway.platform.backup_state:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    point: "{{ __save_point | default('') }}"
    before: "{{ __save_before | default('') }}"
    # These runs make no secret, and a store that is away must not fail a release that serves.
    required: "{{ slipway_stage | default('') not in ['rollback', 'rollout', 'promote', 'drill'] }}"
  when: slipway_backups is defined and slipway.backups | length > 0
