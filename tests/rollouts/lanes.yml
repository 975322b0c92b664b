---
# Lets the gateway serve the environments of world.py, too. These are extra variables, since the playbooks derive both from a single environment.
ingress_route_namespaces: [rollouts, observability, lane0, lane1, lane2, lane3]
ingress_hostnames: >-
  {{ ['suspect.localhost', 'observe.localhost'] + ['suspect', 'bystander'] | product(ingress_route_namespaces[2:], ['localhost']) | map('join', '.') }}
