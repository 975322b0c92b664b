---
__backup_uid: 7362

__backup_images:
  - name: backup
    repository: slipway/backup
    suite: trixie # restic knows EKS Pod Identity since 0.17
    packages: [restic, ca-certificates, dash, coreutils, findutils, busybox, tar, python3, mariadb-client]
    without: [perl, libconfig-inifiles-perl]
    # The jobs need mariadb and mariadb-dump. Each of the others takes 5 MB.
    remove: [usr/bin/mariadb-admin, usr/bin/mariadb-binlog, usr/bin/mariadb-check, usr/bin/mariadb-import, usr/bin/mariadb-show, usr/bin/mariadb-slap]
    users:
      - {name: backup-job, uid: "{{ __backup_uid }}"}
    config:
      user: "{{ __backup_uid }}:{{ __backup_uid }}"
      entrypoint: [/usr/bin/restic]
      labels: {org.opencontainers.image.title: backup, org.opencontainers.image.licenses: BSD-2-Clause}

__backup_of_store:
  location: "{{ __backup_store.location }}"
  history: "{{ __backup_store.history }}"
  keep_seconds: "{{ __backup_store.keep_seconds }}"
  objectives: "{{ __backup_store.objectives }}"
