---
# An inventory with all neighbours (docs/environments/integrations.md). Copy the lines that you need into your own.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: prod
slipway_namespace: hello
slipway_domain: example.com

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 3
    # Slipway has no figures of a team's gateway, so the service's own metrics judge its canary.
    rollout:
      strategy: canary
      sticky: false # NGINX Gateway Fabric can't set the cookie
      queries:
        - query: sum(rate(http_requests_total{pod=~"$pods",status!~"5.."}[1m])) / sum(rate(http_requests_total{pod=~"$pods"}[1m]))
          min: 0.99
  - {name: herald, source: examples/herald, replicas: 3}

# EKS, with the images in ECR and the databases in RDS
aws_account_id: "444455556666"
aws_region: eu-central-1
cluster_provider: eks
eks_name: slipway-prod
eks_zones: [eu-central-1a, eu-central-1b, eu-central-1c]
eks_endpoint_public_cidrs: [203.0.113.7/32]
registry_provider: ecr
postgres_provider: rds

# NGINX Gateway Fabric, behind a load balancer of your own that ends TLS
ingress_provider: existing
ingress_gateway: {name: public, namespace: nginx-gateway, listener: http}

# external-dns
ingress_dns: {provider: external-dns, zone: example.com, owner: shop-prod}

# Vault, with the signing key in Transit
secrets_provider: vault
secrets_vault:
  address: https://vault.example.com:8200
  login: {method: oidc, role: slipway-prod}
promotion_signer: {name: prod, transit_key: slipway-prod, vault: "{{ secrets_vault }}"}
slipway_secrets:
  - {name: loki, own: true}

# Flux and Flagger
slipway_tree:
  path: "{{ slipway_project_dir }}/../cluster-config"
  controller: flux
  install: true
  repository: https://gitlab.com/shop/cluster-config
  login_files: {username: ~/keys/flux.user, password: ~/keys/flux.token}
  rollouts: flagger

# Istio. A tree joins in two commits, the first one with slipway_mesh_mode: permissive.
slipway_mesh: istio

# Prometheus, Loki, Grafana and Jaeger
observability_provider: existing
observability_prometheus: {url: "http://prometheus-operated.monitoring.svc:9090", namespace: monitoring}
observability_loki: {url: "https://logs.example.com", username: shop, secret: loki}
observability_grafana: {namespace: monitoring}
observability_otlp: {url: "http://jaeger.tracing.svc:4318"}
observability_jaeger: {url: "http://jaeger.tracing.svc:16686"}

# Velero, beside Slipway's own backups
slipway_backups:
  store: {bucket: slipway-shop-backups, region: eu-west-1}
  recipients: [] # fill in: the public keys of at least two people
  velero: {namespaces: [nginx-gateway, monitoring]}

ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname }}"
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/{{ slipway_environment }}"
