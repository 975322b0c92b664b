---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: failures
slipway_namespace: failures
observability_profile: "off"

registry_port: 5901
registry_pull_port: 5902
ingress_http_port: 8980
ingress_https_port: 9343
kind_api_port: 18343

slipway_backups: false # tests/backups has them
