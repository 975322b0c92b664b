---
# Settings for stage. Each service is described in its score.yaml. Settings shared with dev are in nonprod.yml.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: stage
slipway_namespace: hello-stage # dev's services are in the same cluster
# A service's host name is <name>.<slipway_domain>, unless its entry sets host.
slipway_domain: stage.example.com

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 2
  - name: herald
    source: examples/herald
    replicas: 2

# Secret names only. Each value is generated once and stored in Secrets Manager.
slipway_secrets: []

# The database is twice the size of dev's, about $116 a month including storage. It is burstable, so CPU performance
# depends on credits earned while idle. For a realistic load test, use production's instance class for a day.
postgres_instance_class: db.t4g.large
postgres_multi_az: false
postgres_storage_gib: 50
postgres_max_storage_gib: 100
postgres_backup_days: 7
postgres_deletion_protection: true
postgres_maintenance_window: wed:03:00-wed:04:00 # two days after dev's, and days before production's
postgres_backup_window: 01:00-02:00
postgres_log_retention_days: 30

# The hosted zone for slipway_domain, in this account. The owner of example.com must delegate it once. The load balancer
# costs about $20 a month.
ingress_aws: {zone: stage.example.com}
