---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
# Each file of tests switches its own option on, and off again.
slipway_environment: neighbours
slipway_backups: false

registry_port: 6401
registry_pull_port: 6402
ingress_http_port: 9480
ingress_https_port: 9843
kind_api_port: 18843
kind_nodes:
  - {role: control-plane}
  - {role: worker, zone: local-a}
