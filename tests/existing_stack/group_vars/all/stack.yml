---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: team
slipway_services:
  - {name: hello, source: examples/hello, replicas: 1, autoscaling: false}
  # The tests copy this service, and add a rule.
  - name: suspect
    source: "{{ slipway_state_dir }}/suspect"
    replicas: 1
    variables: {VERSION: "{{ suspect.version | default('first') }}", FAILS: "{{ suspect.fails | default('0') }}"}
    rollout: {load: 20, weights: [25], seconds: 15, requests: 100}
slipway_backups: false

# stack.yml installs these servers, and the tests write the files.
observability_provider: existing
observability_prometheus:
  url: https://stack.team-monitoring.svc:9090
  namespace: team-monitoring
  username: slipway
  secret: prometheus
  ca_file: "{{ slipway_state_dir }}/stack/ca.crt"
observability_loki:
  url: https://stack.team-monitoring.svc:3100
  username: slipway
  tenant: shop
  secret_file: "{{ slipway_state_dir }}/stack/password"
  ca_file: "{{ slipway_state_dir }}/stack/ca.crt"
observability_otlp: {url: "http://stack.team-monitoring.svc:4318", secret: prometheus}
observability_jaeger: {url: "http://stack.team-monitoring.svc:16686"}
slipway_secrets:
  - {name: prometheus, file: "{{ slipway_state_dir }}/stack/password"}

registry_port: 6301
registry_pull_port: 6302
ingress_http_port: 9380
ingress_https_port: 9743
kind_api_port: 18743
kind_nodes:
  - {role: control-plane}
  - {role: worker, zone: local-a}
