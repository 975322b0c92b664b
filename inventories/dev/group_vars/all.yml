---
# Only settings that differ between environments. Each service is described in its score.yaml. Settings that dev shares with stage are in nonprod.yml.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: dev
slipway_namespace: hello-dev # stage's services are in the same cluster
# The host name of a service is its name below this domain, unless its item sets host.
slipway_domain: dev.example.com

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 1
    flags: {warm-greeting: true} # for everybody here, not only for a share of users
  - name: herald
    source: examples/herald
    replicas: 1

# Names of secrets, never values: a value is generated once and stays in Secrets Manager.
slipway_secrets: []

# The database: a small instance in one zone, about $57 a month with its storage. Backups reach back one day.
postgres_instance_class: db.t4g.medium
postgres_multi_az: false
postgres_storage_gib: 20
postgres_max_storage_gib: 50
postgres_backup_days: 1
postgres_deletion_protection: false
postgres_maintenance_window: mon:03:00-mon:04:00 # two days before stage's
postgres_backup_window: 01:00-02:00
postgres_log_retention_days: 7

# The hosted zone of slipway_domain, in this account. The owner of example.com has to delegate it once. The load balancer costs about $20 a month.
ingress_aws: {zone: dev.example.com}
