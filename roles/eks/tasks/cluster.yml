---
- name: Ensure the control plane
  slipway.platform.eks_cluster:
    name: "{{ eks_name }}"
    version: "{{ eks_version or omit }}"
    role_arn: "{{ __eks_iam.roles[eks_name ~ '-cluster'].arn }}"
    upgrade_policy: STANDARD
    access_mode: API
    subnets: "{{ __eks_vpc.private_subnets.values() | list }}"
    security_groups: "{{ [__eks_vpc.security_groups[__eks_api_group.name]] if eks_endpoint_private_cidrs else omit }}"
    service_cidr: "{{ eks_service_cidr }}"
    endpoint: "{{ __eks_endpoint }}"
    logs: "{{ eks_logs }}"
    kms_key: "{{ (__eks_kms['keys'].values() | first).arn }}"
    auto_mode: "{{ __eks_auto_mode['own_pool' if __eks_has_own_pool else eks_nodes] }}"
    default_addons: "{{ eks_nodes == 'managed' }}"
    zonal_shift: "{{ eks_zonal_shift }}"
    deletion_protection: "{{ eks_deletion_protection }}"
    tags: "{{ __eks_tags }}"
    timeout: "{{ eks_timeout }}"
  register: __eks_cluster

- name: Write a kubeconfig without a token
  slipway.platform.eks_kubeconfig:
    cluster: "{{ eks_name }}"
    path: "{{ eks_kubeconfig }}"
    endpoint: "{{ __eks_cluster.endpoint }}"
    certificate_authority: "{{ __eks_cluster.certificate_authority }}"
