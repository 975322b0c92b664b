---
observability_provider: local
observability_profile: "off"
observability_kubernetes_compiled: true
observability_environment: ""
observability_services: {}
observability_services_namespace: ""
observability_metrics: {}
observability_backups: {}
observability_sleeps: false
observability_mesh: false
observability_receivers: []
observability_alerts: {}
observability_gateway: {}
observability_hostname: ""
observability_namespace: observability
observability_store_namespace: slipway-secrets
observability_watched: []
observability_earlier: {}
observability_node_selector: {}
observability_tolerations: []
observability_log_folders: []
observability_verify_kubelets: false
observability_storage_class: ""
observability_metrics_gib: 5
observability_metrics_retention: 7d
observability_logs_gib: 5
observability_logs_retention: 7d
observability_spans_per_second: 1000
observability_image_generation: "1"
observability_addon: slipway
observability_addon_upgrades: false
observability_timeout: 300

# For a team's own stack.
observability_prometheus: {}
observability_loki: {}
observability_otlp: {}
observability_jaeger: {}
observability_grafana: {}
observability_secret_files: {}

# For AWS.
observability_cluster: {}
observability_database: {}
observability_tags: {}
