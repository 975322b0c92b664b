---
# A stage on the cluster of local (docs/start/production.md). It has local's settings and services, through the link group_vars, except for these.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: local-stage
slipway_guest_of: local
slipway_namespace: hello-local-stage
slipway_domain: stage.localhost

slipway_backups: false
observability_profile: "off" # spares a small machine; a canary needs minimal

# The gateway of local passes the domain on to a gateway of this environment.
ingress_replicas: 1
ingress_gateway_api: false
ingress_http_node_port: 30180
ingress_https_node_port: 30543

promotion_from: "localhost:{{ registry_port }}"
promotion_to: "localhost:{{ registry_port }}/stage"
promotion_signer: {name: stage, key_file: ~/.slipway/keys/local/stage.key}
slipway_scan_sample: true
