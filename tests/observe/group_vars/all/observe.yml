---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: observe
slipway_services:
  - {name: hello, source: examples/hello, replicas: 2}
  - {name: faulty, source: tests/observe/faulty, replicas: 1}

observability_profile: full
# The tests create this receiver.
observability_receivers:
  - {name: receiver, type: webhook, url: "http://receiver.{{ slipway_namespace }}.svc:8080/"}
  - {name: second-receiver, type: webhook, url: "http://second-receiver.{{ slipway_namespace }}.svc:8080/second"}
  - {name: heartbeat, type: webhook, url: "http://receiver.{{ slipway_namespace }}.svc:8080/heartbeat", heartbeat: true}

registry_port: 5401
registry_pull_port: 5402
ingress_http_port: 8480
ingress_https_port: 8843
kind_api_port: 17843

# In the checkout, so that a killed run leaves nothing in the user's data folder.
slipway_backups: {keep: 7d, store: {path: ".slipway-backups/{{ slipway_environment }}"}}
# A second worker would only take processor time from the alerts, which must be punctual.
kind_nodes:
  - {role: control-plane}
  - {role: worker, zone: local-a}

# The causes of alerts are pods beside the services, with images that no release has.
slipway_admission: {enabled: false}
