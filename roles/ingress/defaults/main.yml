---
ingress_provider: local
ingress_state: present
ingress_balancers: []
ingress_gateway: {}
ingress_addresses: []
ingress_tls_dir: ""
ingress_registry: {}
ingress_route_namespaces: []
ingress_keep_hostnames: true
ingress_records: add
ingress_dns: {}
ingress_dns_context: {}
ingress_namespace: ingress
ingress_http_port: 8080
ingress_https_port: 8443
ingress_http_node_port: 30080
ingress_https_node_port: 30443
ingress_replicas: 2
ingress_topology_key: topology.kubernetes.io/zone
ingress_gateway_api: true
ingress_scrape_namespaces: [observability]
ingress_passthrough: []
ingress_mesh: false
ingress_login: {}
ingress_otlp_url: ""
ingress_trace_ratio: 1
ingress_issuer: local_ca
ingress_certificate_files: {}
ingress_acme: {}
ingress_aws: {}
ingress_cidrs: []
ingress_subnets: []
ingress_tags: {}
ingress_tags_allowed: false
ingress_certificate_days: 90
ingress_certificate_renew: due
# NodePorts replace the client's address with the node's (README, "Rate limit"), so the limit applies to all clients of a node together.
ingress_rate_average: 1000
ingress_rate_burst: 2000
ingress_body_limit: 10485760
ingress_routes: []
ingress_read_timeout: 30
ingress_idle_timeout: 60
ingress_backend_timeout: 30
ingress_drain_seconds: 15
# Browsers apply HSTS to every port of a host: on localhost:8443, it would turn http://localhost:8080 into HTTPS on port 8080, which has no TLS.
ingress_hsts_seconds: "{{ 31536000 if __ingress_may_send_hsts else 0 }}"
ingress_program: "{{ ansible_playbook_python | dirname }}/traefik"
ingress_image: ""
ingress_running: {}
ingress_embedded: false
ingress_image_generation: "1"
ingress_timeout: 180
