---
# Only settings that differ between environments. Each service is described in its score.yaml. Settings that stage shares with dev are in nonprod.yml.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: stage
slipway_namespace: hello-stage # dev's services are in the same cluster
# The host name of a service is its name below this domain, unless its item sets host.
slipway_domain: stage.example.com

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 2
  - name: herald
    source: examples/herald
    replicas: 2

# Names of secrets, never values: a value is generated once and stays in Secrets Manager.
slipway_secrets: []

# The database: twice the size of dev's, about $116 a month with its storage. Its CPU performance depends on credits that it earns while idle. For a load
# test that is comparable to production, use production's instance class for a day.
postgres_instance_class: db.t4g.large
postgres_multi_az: false
postgres_storage_gib: 50
postgres_max_storage_gib: 100
postgres_backup_days: 7
postgres_deletion_protection: true
postgres_maintenance_window: wed:03:00-wed:04:00 # two days after dev's, and days before production's
postgres_backup_window: 01:00-02:00
postgres_log_retention_days: 30

# The hosted zone of slipway_domain, in this account. The owner of example.com has to delegate it once. The load balancer costs about $20 a month.
ingress_aws: {zone: stage.example.com}
