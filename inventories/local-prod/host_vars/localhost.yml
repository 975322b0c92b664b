---
# A production environment on the local cluster (docs/start/production.md). It inherits local's settings and services
# through the group_vars link, with these overrides.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: local-prod
slipway_guest_of: local
slipway_namespace: hello-local-prod
slipway_domain: prod.localhost

observability_profile: minimal

slipway_sleep:
  allowed: false

# The local gateway forwards this domain to this environment's own gateway.
ingress_replicas: 1
ingress_gateway_api: false
ingress_http_node_port: 30280
ingress_https_node_port: 30643

promotion_from: "localhost:{{ registry_port }}/stage"
promotion_to: "localhost:{{ registry_port }}/prod"
promotion_moving_tags: [stable]
promotion_signer: {name: prod, key_file: ~/.slipway/keys/local/prod.key}
slipway_scan_sample: true
