---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: backups
observability_profile: "off"

slipway_services:
  - {name: hello, source: examples/hello, replicas: 1, autoscaling: false}
  - {name: keeper, source: tests/backups/keeper, replicas: 1}

registry_port: 6101
registry_pull_port: 6102
ingress_http_port: 9180
ingress_https_port: 9543
kind_api_port: 18543

# keeper writes its notes all the time.
slipway_backups:
  keep: 7d
  store: {path: .slipway-backups/backups} # so that a killed run leaves nothing in the user's data folder
  claims:
    - {namespace: hello, claim: keeper-data, may_change: ["note-*"]}
