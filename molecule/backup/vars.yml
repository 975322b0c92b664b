---
molecule_needs: [registry, kind]

backup_settings: "{{ slipway.backups }}"
backup_registry: "{{ slipway.registry }}"
backup_site: "{{ lookup('slipway.platform.backup_environment') }}"
backup_files: "{{ molecule_deep }}" # the suite backups saves and restores every kind of data
