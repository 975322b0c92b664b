---
# release_scope has the promotion settings. With it, rejected images and services that were not promoted are refused.
- name: Check that the images and services may be released
  slipway.platform.deployed_admit:
    store: "{{ release_store | default(omit, true) }}"
    scope: "{{ release_scope }}"
    services: "{{ release_services }}"
    definitions: "{{ release_definitions or __release_rendered.definitions }}"
    imported: "{{ release_imported }}"
    admission: "{{ release_admission | default(omit, true) }}"
  when: release_scope | length > 0

- name: Create a restore point for each service whose migration will run
  slipway.platform.backup_save:
    environment: "{{ release_backups }}"
    release: "{{ __release_rendered.definitions }}"
    migrate_again: "{{ release_migrate_again }}"
    gitops: "{{ [release_tree.path, release_environment] | path_join if release_tree.path | default('') else omit }}"
  vars: {__slipway_doing: saving the data}
  register: __release_saved
  when:
    - release_backups | length > 0 and __release_rendered.definitions is defined
    - release_scope.purpose | default('') != 'render'

# Before the release, so that an interrupted run leaves no claim that an image runs.
# A soak is the time that an image has run here, which a gate of the next environment reads.
- name: Ensure that the soaks of the images to be replaced stop
  slipway.platform.deployed_publish:
    step: before
    store: "{{ release_store | default(omit, true) }}"
    scope: "{{ release_scope }}"
    definitions: "{{ release_definitions or __release_rendered.definitions }}"
    released: "{{ release_earlier }}"
    signer: "{{ release_signer | default(omit, true) }}"
  register: __release_leaving
  when:
    - release_scope | length > 0 and not ansible_check_mode
    - release_tree | length == 0 or release_scope.pulls | default(false)
