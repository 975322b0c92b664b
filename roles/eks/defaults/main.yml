---
eks_state: present
eks_cluster: slipway
eks_vpc: {}
eks_tag_nodes: false
eks_pod_roles: {}
eks_version: ""
eks_cidr: 10.20.0.0/16
eks_service_cidr: 172.20.0.0/16
eks_peers: []
eks_isolated_subnets: []
eks_nat: single
eks_interface_endpoints: []
eks_endpoint_public_cidrs: []
eks_endpoint_private_cidrs: []
eks_api_reachable: false
eks_logs: [api, audit, authenticator]
eks_log_retention_days: 30
eks_nodes: auto
eks_nodegroups: []
eks_auto_mode_vcpus: 2
eks_access: []
eks_oidc: {}
eks_addons:
  - name: metrics-server
  - name: kube-state-metrics
eks_addon_upgrades: false
eks_default_storage_class: true
eks_shared_storage: false
eks_keep_data: true
eks_deletion_protection: true
eks_zonal_shift: true
eks_tags: {}
eks_timeout: 3600
