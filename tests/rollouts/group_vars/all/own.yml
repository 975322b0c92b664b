---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: rollouts
slipway_namespace: rollouts

slipway_services:
  - name: suspect
    source: tests/rollouts/suspect
    variables: {VERSION: first}

ingress_trace_ratio: 0.01

registry_port: 5601
registry_pull_port: 5602
ingress_http_port: 8680
ingress_https_port: 9043
kind_api_port: 18043

slipway_backups: false # their work would disturb the measured answers
