---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: interruptions

registry_port: 5501
registry_pull_port: 5502
ingress_http_port: 8580
ingress_https_port: 8943
kind_api_port: 17943

# In the checkout, so that a killed run leaves nothing in the user's data folder.
slipway_backups: {keep: 7d, store: {path: ".slipway-backups/{{ slipway_environment }}"}}
