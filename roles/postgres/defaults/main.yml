---
postgres_kubeconfig: ""
postgres_registry: {}
postgres_tls: {}
postgres_provider: local
postgres_state: present
postgres_keep_data: true
postgres_databases: []
postgres_namespace: postgres
postgres_store_namespace: slipway-secrets
postgres_storage_class: ""
postgres_storage: 2Gi
# A quarter of it is used for shared buffers, as the PostgreSQL manual suggests.
postgres_memory_mib: 512
postgres_max_connections: 100
# During a password rotation, both logins of a service are connected.
postgres_connection_limit: 40
# A forgotten transaction must not block vacuum forever. A migration that needs more time sets its own limits.
postgres_session_settings:
  search_path: public
  statement_timeout: 30s
  idle_in_transaction_session_timeout: 60s
postgres_parameters: {}
postgres_scrape_namespaces: [observability]
postgres_image_generation: "1"
postgres_timeout: 180
postgres_version: "17"
postgres_upgrades: minor
postgres_upgrade_timeout: 3600
postgres_readers: []
postgres_clients: []
postgres_admin_extensions: [vector]
postgres_backups: {}
postgres_backup_hours: 2
postgres_restore: {}

# For Amazon RDS.
postgres_name: ""
postgres_snapshot: ""
postgres_standby_region: ""
postgres_network: {}
postgres_instance_class: db.t4g.medium
postgres_storage_gib: 20
postgres_max_storage_gib: 100
postgres_multi_az: true
postgres_kms_key: ""
postgres_backup_days: 7
postgres_backup_window: 01:00-02:00
postgres_maintenance_window: sun:03:00-sun:04:00
postgres_deletion_protection: true
postgres_log_exports: [postgresql, upgrade]
postgres_log_retention_days: 30
postgres_apply_immediately: false
postgres_ca_bundle_url: https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem
postgres_ca_file: ""
postgres_tags: {}
postgres_rds_timeout: 3600
