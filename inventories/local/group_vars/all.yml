---
# Settings specific to this environment. Each service is described in its score.yaml.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: local
slipway_namespace: hello
# A service's host name is <name>.<slipway_domain>, unless its entry sets host.
slipway_domain: localhost

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 2
    # An autoscaler needs metrics-server, which can take minutes to compile.
    autoscaling: false
  - name: herald
    source: examples/herald
    replicas: 2

# Secret names only. Each value is generated once and stored in the environment.
slipway_secrets: []

# Releases also compare the pages that a service links to. Links can have side effects, so don't list an environment
# with real data.
slipway_follow_links_in: [local]

# Allow `sleep` to stop the services and databases (docs/operate/costs.md).
slipway_sleep:
  allowed: true

cluster_provider: kind
kind_node_image: quickest # use build to compile the newest Kubernetes; only compiled clusters can be upgraded
registry_provider: local
registry_cleanup: true
registry_builds_kept: 100
postgres_provider: local
redis_provider: local
secrets_provider: local
ingress_provider: local

# Each project on a machine needs its own name and its own ports on 127.0.0.1.
slipway_project: ""
registry_port: 5001
registry_pull_port: 5002
ingress_http_port: 8080
ingress_https_port: 8443
kind_api_port: 16443

ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname }}"
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/{{ slipway_environment }}"
