---
- name: Ensure the network
  slipway.platform.vpc:
    name: "{{ eks_name }}"
    environment: "{{ eks_environment }}"
    cidr: "{{ eks_cidr }}"
    apart_from: {eks_service_cidr: "{{ eks_service_cidr }}"}
    peers: "{{ eks_peers }}"
    zones: "{{ eks_zones }}"
    public: {tags: {kubernetes.io/role/elb: "1"}}
    private: {tags: {kubernetes.io/role/internal-elb: "1"}}
    isolated: "{{ __eks_isolated }}"
    nat: "{{ eks_nat }}"
    interface_endpoints: "{{ eks_interface_endpoints }}"
    security_groups: "{{ [__eks_api_group] + ([__eks_shared_group] if eks_shared_storage else []) }}"
    tags: "{{ __eks_tags }}"
  register: __eks_vpc

- name: Ensure the file system for shared volumes
  slipway.platform.efs_file_system:
    name: "{{ eks_name }}"
    subnets: "{{ __eks_vpc.private_subnets.values() | list }}"
    security_groups: ["{{ __eks_vpc.security_groups[__eks_shared_group.name] }}"]
    tags: "{{ __eks_tags }}"
    only_own: true
  when: eks_shared_storage
  register: __eks_shared

- name: Ensure the IAM roles of control plane, nodes and add-ons
  slipway.platform.iam_role:
    roles: "{{ __eks_roles }}"
    tags: "{{ __eks_tags }}"
    only_own: true
  register: __eks_iam

# Before the key: once that exists, a group without tags counts as one that EKS has created for this cluster.
- name: Ensure the log group and its retention
  slipway.platform.log_group:
    groups:
      - name: /aws/eks/{{ eks_name }}/cluster
        retention: "{{ eks_log_retention_days }}"
    tags: "{{ __eks_tags }}"
    only_own: true

- name: Ensure the KMS key for Secrets
  slipway.platform.kms_key:
    keys:
      - alias: alias/{{ eks_name }}-secrets
        description: Secrets of the cluster {{ eks_name }}
        rotation: true
    tags: "{{ __eks_tags }}"
    only_own: true
  register: __eks_kms
