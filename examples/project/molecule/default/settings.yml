---
# These replace the settings of inventories/local. With another name and other ports, both can run at the same time.
slipway_environment: molecule
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/molecule"
registry_port: 5006
registry_pull_port: 5007
ingress_http_port: 8085
ingress_https_port: 8448
kind_api_port: 16448

# Remove these two to test monitoring and backups, too. That takes some minutes longer.
observability_profile: "off"
slipway_backups: false
