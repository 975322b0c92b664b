---
# Settings for dev. Each service is described in its score.yaml. Settings shared with stage are in nonprod.yml.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: dev
slipway_namespace: hello-dev # stage's services are in the same cluster
# A service's host name is <name>.<slipway_domain>, unless its entry sets host.
slipway_domain: dev.example.com

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 1
    flags: {warm-greeting: true} # enabled for all users in dev
  - name: herald
    source: examples/herald
    replicas: 1

# Secret names only. Each value is generated once and stored in Secrets Manager.
slipway_secrets: []

# A small single-zone database, about $57 a month including storage. Backups are kept for one day.
postgres_instance_class: db.t4g.medium
postgres_multi_az: false
postgres_storage_gib: 20
postgres_max_storage_gib: 50
postgres_backup_days: 1
postgres_deletion_protection: false
postgres_maintenance_window: mon:03:00-mon:04:00 # two days before stage's
postgres_backup_window: 01:00-02:00
postgres_log_retention_days: 7

# The hosted zone for slipway_domain, in this account. The owner of example.com must delegate it once. The load balancer
# costs about $20 a month.
ingress_aws: {zone: dev.example.com}
