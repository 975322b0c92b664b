---
# Ends a play that changes secrets, records or a release: saves them, unless the backups have them already.
# The caller may set:
#   __save_point      the name of a restore point; the state is then saved under it, even if nothing has changed
#   __save_before     `teardown`, to save the data of all backup targets, too
#   __save_required   whether a failure stops the run, or only warns. By default it stops the run, except with GitOps
#                     (slipway.gitops), where the cluster may be out of reach.
# The lookup `backup_environment` gives the backup settings and the roles' results.
# slipway.backups is empty if backups are off. slipway_reads is true in a play that changes nothing.
- name: Save the secrets, records and images to the backups
  slipway.platform.backup_state:
    environment: "{{ lookup('slipway.platform.backup_environment') }}"
    state_backend: "{{ slipway.state_backend }}"
    point: "{{ __save_point | default('') }}"
    before: "{{ __save_before | default('') }}"
    required: "{{ __save_required | default(not slipway.gitops) }}"
  when:
    - not slipway_reads | default(false)
    - slipway.backups | length > 0 and 'backup' not in ansible_skip_tags
