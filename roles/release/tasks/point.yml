---
- name: Create a point for each service whose migration will run
  slipway.platform.backup_save:
    site: "{{ release_backups }}"
    release: "{{ __release_rendered.definitions }}"
    migrate_again: "{{ release_migrate_again }}"
  register: __release_saved
