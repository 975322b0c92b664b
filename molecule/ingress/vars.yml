---
molecule_needs: [registry, kind]

ingress_kubeconfig: "{{ kind_result.kubeconfig }}"
ingress_embedded: true
ingress_registry: "{{ slipway.registry }}"
ingress_tls_dir: "{{ slipway_state_dir }}/tls"
# The second of each is for the scenario observability.
ingress_hostnames: [hello.localhost, observe.localhost]
ingress_route_namespaces: [routes, observability]
# Small, so that verify.yml can exceed it.
ingress_body_limit: 65536
