---
__postgres_runs: "{{ postgres_provider == 'local' and postgres_state == 'present' }}"
__postgres_restores: "{{ postgres_backups | length > 0 and postgres_restore | length > 0 }}"
__postgres_in_the_way: >-
  {{ postgres_parameters | map('lower') | select('in', ['archive_mode', 'archive_command', 'archive_library']) | list
     + (['wal_level minimal'] if postgres_parameters.wal_level | default('') == 'minimal' else []) }}
__postgres_has_cluster: "{{ postgres_kubeconfig != '' and 'host' in postgres_registry }}"
__postgres_mistakes: "{{ __postgres_checks | rejectattr('that') }}"
__postgres_checks:
  - that: "{{ not __postgres_runs or ['cert_file', 'key_file', 'ca_file'] is subset(postgres_tls | list) }}"
    otherwise: "postgres_provider is local: set postgres_tls to cert_file, key_file and ca_file"
  - that: "{{ not (__postgres_runs and postgres_backups and __postgres_in_the_way) }}"
    otherwise: "postgres_parameters has {{ __postgres_in_the_way | join(' and ') }}, but backups set how the server archives its log: remove that"

__postgres_push:
  host: "{{ postgres_registry.host }}"
  ca_file: "{{ postgres_registry.ca_file | default(omit) }}"
  auth_file: "{{ postgres_registry.auth_file | default(omit, true) }}"
  aws_profile: "{{ postgres_registry.aws_profile | default(omit) }}"
__postgres_labels: {app.kubernetes.io/name: postgres, app.kubernetes.io/component: database}
__postgres_host: "postgres.{{ postgres_namespace }}.svc.cluster.local"
__postgres_port: 5432
__postgres_exporter_port: 9187
__postgres_uid: 5432
__postgres_exporter_uid: 5433
__postgres_monitor: exporter
__postgres_volume: /var/lib/postgresql/data

# Keys of the result: those of all providers, those of each provider, and those of RDS's client pod.
__postgres_result:
  provider: "{{ postgres_provider }}"
  port: "{{ __postgres_port }}"
  bindings: []
__postgres_result_of:
  local:
    bindings: &bindings "{{ __postgres_databases.bindings }}"
    orphans: &orphans "{{ __postgres_databases.orphans }}"
    host: "{{ __postgres_host }}"
    namespace: "{{ postgres_namespace }}"
    pod_labels: "{{ __postgres_labels }}"
    engine_version: "{{ __postgres_version.major | string }}"
    kept: "{{ __postgres_applied.kept | default([]) }}"
    image: "{{ __postgres_image.images.postgres.reference }}"
    psql: {namespace: "{{ postgres_namespace }}", pod: postgres-0}
    backups: "{{ __postgres_parts }}"
    metrics: [{namespace: "{{ postgres_namespace }}", service: postgres-pods, port: "{{ __postgres_exporter_port }}"}]
  rds:
    host: "{{ __postgres_instance.endpoint }}"
    cidrs: "{{ postgres_network.cidrs }}"
    instance_arn: "{{ __postgres_instance.arn }}"
    secret_arn: "{{ __postgres_instance.secret_arn }}"
    size:
      instance_class: "{{ postgres_instance_class }}"
      storage_gib: "{{ postgres_storage_gib }}"
      max_connections: "{{ postgres_parameters.max_connections | default('') }}"
    engine_version: "{{ __postgres_instance.engine_version }}"
    # This machine cannot reach the instance, so RDS is asked for its certificate and CA.
    certificates:
      aws: [{services: [rds]}]
__postgres_of_client:
  bindings: *bindings
  orphans: *orphans
  image: "{{ __postgres_image.images['postgres-client'].reference }}"
  psql:
    namespace: "{{ postgres_namespace }}"
    pod: "{{ __postgres_client_pod }}"
    administrator: "{{ __postgres_administrator }}"
  backups: "{{ __postgres_rds_parts }}"

# Each partition has authorities of its own: RDS user guide, "Certificate bundles by AWS Region". The default of the input is the bundle of aws.
__postgres_ca_bundles:
  aws: https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem
  aws-us-gov: https://truststore.pki.us-gov-west-1.rds.amazonaws.com/global/global-bundle.pem
  aws-cn: https://rds-truststore.s3.cn-north-1.amazonaws.com.cn/global/global-bundle.pem
__postgres_partition: "{{ (__postgres_instance.arn ~ ':').split(':')[1] }}"
__postgres_ca_bundle: >-
  {{ __postgres_ca_bundles[__postgres_partition] | default(postgres_ca_bundle_url)
     if postgres_ca_bundle_url == __postgres_ca_bundles.aws else postgres_ca_bundle_url }}

__postgres_programs: /usr/lib/postgresql/{{ __postgres_version.major }}/bin
__postgres_images:
  - "{{ __postgres_server_image | combine(__postgres_backup_image if postgres_backups else {}, recursive=true, list_merge='append') }}"
__postgres_exporter_programs: [{name: exporter, package: github.com/prometheus-community/postgres_exporter/cmd/postgres_exporter}]
__postgres_exporter_symbols: {github.com/prometheus/common/version.Version: "{version}"}
# Check mode compiles nothing, so there may be no program for the image yet.
__postgres_exporter_images: "{{ [] if ansible_check_mode and __postgres_compiled is changed else [__postgres_exporter_image] }}"
__postgres_exporter_image:
  name: postgres-exporter
  repository: slipway/postgres-exporter
  packages: [base-files]
  files:
    - {src: "{{ __postgres_compiled.programs.exporter.path }}", dest: /usr/bin/postgres_exporter, mode: "0755"}
  config:
    user: "{{ __postgres_exporter_uid }}:{{ __postgres_exporter_uid }}"
    entrypoint: [/usr/bin/postgres_exporter]
    exposed_ports: ["9187/tcp"]
    labels: {org.opencontainers.image.title: postgres-exporter, org.opencontainers.image.licenses: Apache-2.0}
__postgres_server_image:
  name: postgres
  repository: slipway/postgres
  suite: "{{ __postgres_version.suite }}"
  packages: "{{ ['postgresql-' ~ __postgres_version.major, 'busybox', 'libc-bin', 'tzdata'] + __postgres_version.extensions }}"
  # JIT compilation only speeds up long analytical queries, and its library is half of the image.
  without: ["{{ __postgres_version.llvm }}", locales, postgresql-common, postgresql-client-common, sensible-utils, ssl-cert, sysvinit-utils]
  remove:
    - usr/lib/postgresql/{{ __postgres_version.major }}/lib/bitcode
    - usr/lib/postgresql/{{ __postgres_version.major }}/lib/llvmjit.so
    - usr/share/postgresql/{{ __postgres_version.major }}/man
    - usr/share/zoneinfo/right
  # initdb starts the server through a shell.
  links:
    - {src: busybox, dest: /usr/bin/sh}
    - {src: busybox, dest: /usr/bin/chmod}
    - {src: busybox, dest: /usr/bin/mv}
    - {src: busybox, dest: /usr/bin/rm}
  files:
    - {content: "{{ lookup('slipway.platform.template', 'start.sh.j2') }}", dest: /usr/local/bin/start, mode: "0755"}
  directories:
    - {path: "{{ __postgres_volume }}", mode: "0700", uid: "{{ __postgres_uid }}", gid: "{{ __postgres_uid }}"}
    - {path: /var/run/postgresql, mode: "0775", uid: "{{ __postgres_uid }}", gid: "{{ __postgres_uid }}"}
  users:
    - {name: postgres, uid: "{{ __postgres_uid }}", home: /var/lib/postgresql}
    - {name: exporter, uid: "{{ __postgres_exporter_uid }}"}
  config:
    user: "{{ __postgres_uid }}:{{ __postgres_uid }}"
    env: {PATH: "/usr/local/bin:{{ __postgres_programs }}:/usr/bin:/bin", LANG: C.UTF-8, PGHOST: /var/run/postgresql}
    # As process 1, the server takes each orphan that dies of a signal for a crash of its own, and restarts. pgBackRest leaves orphans.
    entrypoint: "{{ (['/usr/bin/tini', '--'] if postgres_backups else []) + ['/usr/local/bin/start'] }}"
    exposed_ports: ["5432/tcp"]
    # Fast shutdown: ends sessions and writes committed data. The default (SIGTERM) waits until all clients disconnect.
    stop_signal: SIGINT
    labels: {org.opencontainers.image.title: postgres, org.opencontainers.image.licenses: PostgreSQL}
# Additions to the image for backups.
__postgres_backup_image:
  packages: [pgbackrest, tini, ca-certificates]
  links:
    - {src: busybox, dest: /usr/bin/awk}
    - {src: busybox, dest: /usr/bin/df}
    - {src: busybox, dest: /usr/bin/sleep}
  files:
    - {content: "{{ lookup('ansible.builtin.file', 'backup/backup.sh', rstrip=false) }}", dest: /usr/local/bin/backup, mode: "0755"}
    - {content: "{{ lookup('ansible.builtin.file', 'backup/backup.sql', rstrip=false) }}", dest: /usr/local/bin/backup.sql}
    - {content: "{{ lookup('ansible.builtin.file', 'backup/pgbackrest.sh', rstrip=false) }}", dest: /usr/local/bin/pgbackrest, mode: "0755"}
  config:
    # Since version 2.46, which Debian 12 lacks, a backup can store only the changed blocks of a file.
    env: "{{ __postgres_pgbackrest | combine({'PGBACKREST_REPO1_BLOCK': 'y'} if __postgres_version.major > 15 else {}) }}"
__postgres_pgbackrest:
  PGBACKREST_STANZA: main
  PGBACKREST_PG1_PATH: "{{ __postgres_volume }}/{{ __postgres_version.major }}"
  PGBACKREST_PG1_SOCKET_PATH: /var/run/postgresql
  PGBACKREST_PG1_USER: postgres
  PGBACKREST_LOCK_PATH: /tmp/pgbackrest
  PGBACKREST_SPOOL_PATH: /tmp/pgbackrest
  PGBACKREST_LOG_LEVEL_FILE: "off"
  PGBACKREST_LOG_LEVEL_CONSOLE: "off"
  PGBACKREST_LOG_LEVEL_STDERR: warn
  PGBACKREST_COMPRESS_TYPE: zst
  # The default, 3, takes more than twice the processor time, which a bulk load then lacks.
  PGBACKREST_COMPRESS_LEVEL: "1"
  PGBACKREST_START_FAST: "y"
  # A process and a connection for each small segment could not keep up with a bulk load.
  PGBACKREST_ARCHIVE_ASYNC: "y"
  PGBACKREST_REPO1_BUNDLE: "y"
  # By time, the newest full backup never expires. backup.sh decides when to expire.
  PGBACKREST_REPO1_RETENTION_FULL_TYPE: time
  PGBACKREST_EXPIRE_AUTO: "n"
# These are arguments of the server, so that ALTER SYSTEM can't end archiving, and the copy of an upgrade does not archive.
# With the times of commits, a recovery can stop just before a DROP DATABASE.
__postgres_archiving: " -c track_commit_timestamp=on -c archive_mode=on -c archive_command='pgbackrest archive-push %p'"
# Each heartbeat closes a segment, which is written and replayed whole.
__postgres_segments: --wal-segsize=1
__postgres_metrics: "{{ lookup('ansible.builtin.file', 'backup/metrics.yml') }}"

# Client pod that runs SQL on a server outside the cluster: psql, and a shell that passes it the password.
__postgres_client: postgres-client
__postgres_client_pod: "{{ __postgres_client }}-0"
__postgres_client_labels: {app.kubernetes.io/name: postgres-client, app.kubernetes.io/component: administration}
__postgres_authorities_dir: /etc/postgresql-ca
# In check mode, the file may not be downloaded yet.
__postgres_authorities: "{{ lookup('ansible.builtin.file', postgres_ca_file) if postgres_ca_file is file else '' }}"
__postgres_administrator:
  host: "{{ __postgres_instance.endpoint }}"
  port: "{{ __postgres_port }}"
  secret_arn: "{{ __postgres_instance.secret_arn }}"
  ca_file: "{{ __postgres_authorities_dir }}/ca.crt"
__postgres_client_images:
  - name: postgres-client
    repository: slipway/postgres-client
    suite: "{{ __postgres_version.suite }}"
    packages: ["postgresql-client-{{ __postgres_version.major }}", busybox, libc-bin]
    without: [postgresql-client-common, sensible-utils]
    links:
      - {src: busybox, dest: /usr/bin/sh}
      - {src: busybox, dest: /usr/bin/sleep}
    users:
      - {name: postgres, uid: "{{ __postgres_uid }}"}
    config:
      user: "{{ __postgres_uid }}:{{ __postgres_uid }}"
      env: {PATH: "{{ __postgres_programs }}:/usr/bin:/bin", LANG: C.UTF-8}
      entrypoint: [/usr/bin/sleep, infinity]
      labels: {org.opencontainers.image.title: postgres-client, org.opencontainers.image.licenses: PostgreSQL}

__postgres_client_objects: "{{ lookup('slipway.platform.template', 'client.yml.j2') | from_yaml_all | select | list }}"

__postgres_kms_key: "{{ postgres_kms_key or (__postgres_key['keys'].values() | first).arn }}"
__postgres_rds_parts: >-
  {%- set parts = [] -%}
  {%- for each in __postgres_databases.bindings -%}
  {%-   set part = {'name': each.secret, 'kind': 'rds', 'namespace': postgres_namespace} -%}
  {%-   set _ = parts.append(dict(part, database=each.database, service=each.service, resource=each.resource)) -%}
  {%- endfor -%}
  {{ parts }}
__postgres_replication: {region: "{{ postgres_standby_region }}", kms_key: "{{ (__postgres_standby_key['keys'].values() | first).arn }}"}
__postgres_log_groups: >-
  {%- set items = [] -%}
  {%- for name in postgres_log_exports -%}
  {%-   set _ = items.append({'name': '/aws/rds/instance/' ~ postgres_name ~ '/' ~ name, 'retention': postgres_log_retention_days}) -%}
  {%- endfor -%}
  {{ items }}
# Parameters that RDS needs to behave like the local server. The module sets rds.force_ssl, which refuses connections without TLS.
__postgres_rds_parameters:
  log_lock_waits: "1"
  log_min_duration_statement: "1000"

__postgres_parameters:
  listen_addresses: "*"
  port: "{{ __postgres_port }}"
  unix_socket_directories: /var/run/postgresql
  max_connections: "{{ postgres_max_connections }}"
  shared_buffers: "{{ postgres_memory_mib // 4 }}MB"
  dynamic_shared_memory_type: posix
  # The write-ahead log shares the volume with the data.
  max_wal_size: 512MB
  jit: "off"
  ssl: "on"
  ssl_cert_file: /etc/postgresql-tls/tls.crt
  ssl_key_file: /etc/postgresql-tls/tls.key
  ssl_min_protocol_version: TLSv1.2
  password_encryption: scram-sha-256
  # Cancel queries of clients that have disconnected.
  client_connection_check_interval: 10s
  tcp_keepalives_idle: 60
  timezone: UTC
  log_timezone: UTC
  log_line_prefix: "%m [%p] %q%u@%d "
  log_lock_waits: "on"
  log_min_duration_statement: 1s
  # Parameters of statements may be personal data.
  log_parameter_max_length: 0
  default_text_search_config: pg_catalog.english
__postgres_conf: "{{ lookup('slipway.platform.template', 'postgresql.conf.j2') }}"
__postgres_hba: "{{ lookup('slipway.platform.template', 'pg_hba.conf.j2') }}"
# The server only reads these files when it starts, so a change replaces the pod. It reloads its certificate while running.
__postgres_configuration: >-
  {{ (__postgres_conf ~ __postgres_hba ~ (__postgres_metrics if postgres_backups else '')) | hash('sha256') | truncate(16, true, '') }}
# tasks/upgrade.yml sets __postgres_old, until the copy is equal.
__postgres_server: "{{ __postgres_old | default({'major': __postgres_version.major, 'image': __postgres_image.images.postgres.reference}) }}"
__postgres_saved: "{{ postgres_backups | length > 0 and __postgres_server.saved | default(true) }}"
__postgres_store: "{{ __postgres_access if postgres_backups else {} }}"
# Each database is a part. Without any, the claim must still be declared.
__postgres_parts: >-
  {%- set parts, claim = [], {'namespace': postgres_namespace, 'claim': 'data-postgres-0'} -%}
  {%- for each in __postgres_databases.bindings -%}
  {%-   set _ = parts.append(dict(claim, name=each.secret, kind='postgres', database=each.database, service=each.service, resource=each.resource)) -%}
  {%- endfor -%}
  {{ parts or [dict(claim, name='postgres', dispensable='no service has a database')] }}
# The module postgres_version_info reads this record.
__postgres_recorded: {slipway.platform/postgres-version: "{{ __postgres_server.major | string }}"}
__postgres_objects: "{{ lookup('slipway.platform.template', 'objects.yml.j2') | from_yaml_all | select | list }}"
__postgres_secret_files: "{{ __postgres_tls_secret + (__postgres_pull_secret if __postgres_pull_secret[0].path else []) }}"
# Not needed if the nodes pull with their own permissions.
__postgres_pull_secret:
  - name: registry-pull
    namespace: "{{ postgres_namespace }}"
    type: kubernetes.io/dockerconfigjson
    key: .dockerconfigjson
    path: "{{ postgres_registry.pull_secret_file | default('') }}"
__postgres_tls_secret:
  - {name: postgres-tls, namespace: "{{ postgres_namespace }}", type: kubernetes.io/tls, key: tls.crt, path: "{{ postgres_tls.cert_file | default('') }}"}
  - {name: postgres-tls, namespace: "{{ postgres_namespace }}", type: kubernetes.io/tls, key: tls.key, path: "{{ postgres_tls.key_file | default('') }}"}
