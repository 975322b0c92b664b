---
# A staging environment on the local cluster (docs/start/production.md). It inherits local's settings and services
# through the group_vars link, with these overrides.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: local-stage
slipway_guest_of: local
slipway_namespace: hello-local-stage
slipway_domain: stage.localhost

slipway_backups: false
observability_profile: "off" # saves resources; canaries require minimal

# The local gateway forwards this domain to this environment's own gateway.
ingress_replicas: 1
ingress_gateway_api: false
ingress_http_node_port: 30180
ingress_https_node_port: 30543

promotion_from: "localhost:{{ registry_port }}"
promotion_to: "localhost:{{ registry_port }}/stage"
promotion_signer: {name: stage, key_file: ~/.slipway/keys/local/stage.key}
slipway_scan_sample: true
