---
# Finalize a play that changes secrets, records or a release. The caller may set __save_point, or __save_before.
# A failure stops the run, unless the cluster pulls its state and may be out of reach, or __save_required is false.
- name: Save the secrets, records and images to the backups
  slipway.platform.backup_state:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    point: "{{ __save_point | default('') }}"
    before: "{{ __save_before | default('') }}"
    required: "{{ __save_required | default(not slipway.tree) }}"
  when:
    - not slipway_reads | default(false)
    - slipway.backups | length > 0 and 'backup' not in ansible_skip_tags
