---
- name: Create a point for each service whose migration will run
  slipway.platform.backup_save:
    site: "{{ release_backups }}"
    release: "{{ __release_rendered.definitions }}"
  register: __release_saved
