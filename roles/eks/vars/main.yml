---
__eks_tags: "{{ {'slipway:environment': eks_environment, 'slipway:cluster': eks_name} | combine(eks_tags) }}"

# Nodes and clients with a route into the VPC always reach the API. Over the internet, only the listed networks do.
__eks_endpoint:
  private: true
  public: "{{ eks_endpoint_public_cidrs | length > 0 }}"
  public_cidrs: "{{ eks_endpoint_public_cidrs or omit }}"

# EKS lets only its own nodes reach the private addresses of the API. The group stays when the list is emptied, without rules.
__eks_api_group:
  name: api
  description: Kubernetes API for connected networks
  ingress: "{{ [{'ports': ['443'], 'sources': eks_endpoint_private_cidrs}] if eks_endpoint_private_cidrs else [] }}"
  egress: []

# EFS has port 2049 of NFS. Pods reach it from their nodes, which have addresses of the VPC.
__eks_shared_group:
  name: efs
  description: File system for shared volumes
  ingress: [{ports: ["2049"], sources: ["{{ eks_cidr }}"]}]
  egress: []

__eks_isolated: >-
  {%- set items = [] -%}
  {%- for name in eks_isolated_subnets -%}
  {%-   set _ = items.append({'name': name}) -%}
  {%- endfor -%}
  {{ items }}

__eks_node_role: "{{ __eks_iam.roles[eks_name ~ '-nodes'].arn }}"
__eks_has_own_pool: "{{ eks_tag_nodes and eks_nodes == 'auto' }}"
__eks_parts: "{{ __eks_parts_of[eks_cluster] }}"
__eks_parts_of:
  slipway:
    storage_class: gp3
    shared_storage_class: "{{ 'efs' if eks_shared_storage else '' }}"
    node_role: "{{ __eks_node_role }}"
    user_tags: "{{ eks_nodes == 'auto' }}"
  # Its default StorageClass applies, and its IAM role may not permit tags on load balancers.
  existing: {storage_class: "", shared_storage_class: "", node_role: "", user_tags: false}

__eks_auto_mode:
  auto:
    enabled: true
    # The pool system would start further nodes for add-ons, which no service can use.
    node_pools: [general-purpose]
    node_role_arn: "{{ __eks_node_role }}"
    gateway_api: true
  own_pool:
    enabled: true
    node_pools: []
    gateway_api: true
  managed:
    enabled: false

__eks_trust:
  cluster:
    Version: "2012-10-17"
    Statement:
      - Effect: Allow
        Principal: {Service: eks.amazonaws.com}
        Action: [sts:AssumeRole, sts:TagSession]
  nodes:
    Version: "2012-10-17"
    Statement:
      - Effect: Allow
        Principal: {Service: ec2.amazonaws.com}
        Action: sts:AssumeRole
  pods:
    Version: "2012-10-17"
    Statement:
      - Effect: Allow
        Principal: {Service: pods.eks.amazonaws.com}
        Action: [sts:AssumeRole, sts:TagSession]

__eks_policies:
  auto:
    cluster:
      - AmazonEKSClusterPolicy
      - AmazonEKSComputePolicy
      - AmazonEKSBlockStoragePolicy
      - AmazonEKSLoadBalancingPolicy
      - AmazonEKSNetworkingPolicy
    nodes: [AmazonEKSWorkerNodeMinimalPolicy, AmazonEC2ContainerRegistryPullOnly]
  managed:
    cluster: [AmazonEKSClusterPolicy]
    nodes: [AmazonEKSWorkerNodePolicy, AmazonEKS_CNI_Policy, AmazonEC2ContainerRegistryPullOnly]

# AWS's policies for Auto Mode only allow its controllers to set EKS's own tags. These statements allow other tags, on resources of this cluster:
# https://docs.aws.amazon.com/eks/latest/userguide/auto-cluster-iam-role.html, "Custom AWS tags for EKS Auto resources".
__eks_inline_policies:
  auto:
    tags:
      Version: "2012-10-17"
      Statement:
        - Sid: Compute
          Effect: Allow
          Action: [ec2:CreateFleet, ec2:RunInstances, ec2:CreateLaunchTemplate]
          Resource: "*"
          Condition:
            StringEquals: "{{ __eks_of_this_cluster }}"
            StringLike: {"aws:RequestTag/eks:kubernetes-node-class-name": "*", "aws:RequestTag/eks:kubernetes-node-pool-name": "*"}
        - Sid: Storage
          Effect: Allow
          Action: [ec2:CreateVolume, ec2:CreateSnapshot]
          Resource: "*"
          Condition: {StringEquals: "{{ __eks_of_this_cluster }}"}
        - Sid: Networking
          Effect: Allow
          Action: ec2:CreateNetworkInterface
          Resource: "*"
          Condition:
            StringEquals: "{{ __eks_of_this_cluster }}"
            StringLike: {"aws:RequestTag/eks:kubernetes-cni-node-name": "*"}
        - Sid: LoadBalancer
          Effect: Allow
          Action:
            - elasticloadbalancing:CreateLoadBalancer
            - elasticloadbalancing:CreateTargetGroup
            - elasticloadbalancing:CreateListener
            - elasticloadbalancing:CreateRule
            - ec2:CreateSecurityGroup
          Resource: "*"
          Condition: {StringEquals: "{{ __eks_of_this_cluster }}"}
        # Not in the guide: without it, the controller fails when tags change later.
        - Sid: Retag
          Effect: Allow
          Action: [elasticloadbalancing:AddTags, elasticloadbalancing:RemoveTags, ec2:CreateTags, ec2:DeleteTags]
          Resource: "*"
          Condition: {StringEquals: {"aws:ResourceTag/eks:eks-cluster-name": "${aws:PrincipalTag/eks:eks-cluster-name}"}}
  managed: {}
__eks_of_this_cluster: {"aws:RequestTag/eks:eks-cluster-name": "${aws:PrincipalTag/eks:eks-cluster-name}"}

__eks_roles: "{{ __eks_own_roles + __eks_addon_roles }}"
__eks_own_roles:
  - name: "{{ eks_name }}-cluster"
    description: Control plane of {{ eks_name }}
    trust: "{{ __eks_trust.cluster }}"
    managed_policies: "{{ __eks_policies[eks_nodes].cluster }}"
    inline_policies: "{{ __eks_inline_policies[eks_nodes] }}"
  - name: "{{ eks_name }}-nodes"
    description: Nodes of {{ eks_name }}
    trust: "{{ __eks_trust.nodes }}"
    managed_policies: "{{ __eks_policies[eks_nodes].nodes }}"
__eks_addon_roles: "{{ __eks_addon_parts.roles | map('combine', {'trust': __eks_trust.pods}) }}"

# Auto Mode includes these add-ons.
__eks_needed_addons:
  auto: []
  managed:
    - name: vpc-cni
      configuration: {enableNetworkPolicy: "true"}
    - name: eks-pod-identity-agent
    - name: aws-ebs-csi-driver
      service_account: ebs-csi-controller-sa
      policies: [service-role/AmazonEBSCSIDriverPolicy]
__eks_shared_addon:
  name: aws-efs-csi-driver
  service_account: efs-csi-controller-sa
  policies: [service-role/AmazonEFSCSIDriverPolicy]
# It brings the kinds of snapshots, and needs no permission: https://docs.aws.amazon.com/eks/latest/userguide/addons-csi-snapshot-controller.html
__eks_snapshot_addon: {name: snapshot-controller}
__eks_all_addons: >-
  {{ __eks_needed_addons[eks_nodes]
     + ([__eks_shared_addon] if eks_shared_storage else [])
     + ([] if __eks_snapshot_addon.name in eks_addons | map(attribute='name') else [__eks_snapshot_addon])
     + eks_addons }}
__eks_addon_parts: "{{ __eks_all_addons | slipway.platform.addon_parts(eks_name) }}"
__eks_addons: "{{ (__eks_all_addons | slipway.platform.addon_parts(eks_name, __eks_iam.roles)).addons }}"

__eks_nodegroup_defaults: {role_arn: "{{ __eks_node_role }}", subnets: "{{ __eks_vpc.private_subnets.values() | list }}"}
__eks_nodegroups: "{{ [__eks_nodegroup_defaults] | product(eks_nodegroups) | map('list') | map('combine') | list }}"
# In check mode, the cluster still has the version from before its upgrade.
__eks_version: "{{ eks_version or __eks_cluster.version }}"
# Node groups to upgrade: their version differs from the cluster's, and the inventory sets none for them.
__eks_behind: >-
  {{ __eks_groups.nodegroups | default([]) | rejectattr('version', 'equalto', __eks_version | string)
     | map(attribute='name') }}
__eks_late_nodegroups: >-
  {{ __eks_nodegroups | selectattr('name', 'in', __eks_behind) | rejectattr('version', 'defined') | map('combine', {'version': 'cluster'}) }}

__eks_names_of_nodegroups: "{{ eks_nodegroups | map('dict2items') | map('selectattr', 'key', 'equalto', 'name') | map('items2dict') | list }}"

# In a new cluster, the identity that runs this role has no access without an entry. Its entry comes last, so that the others are numbered as in eks_access.
__eks_entries: >-
  {%- set items = [] -%}
  {%- for who in eks_access if who.principal_arn != __eks_caller.principal_arn -%}
  {%-   set _ = items.append({
          'principal_arn': who.principal_arn,
          'groups': {
            'admin': [],
            'developer': who.namespaces | default([]) | map('regex_replace', '^', 'slipway:developers:') | list,
          }.get(who.role, ['slipway:' ~ who.role ~ 's']),
          'policies': __eks_admin if who.role == 'admin' else [],
        }) -%}
  {%- endfor -%}
  {{ items + [{'principal_arn': __eks_caller.principal_arn, 'groups': [], 'policies': __eks_admin}] }}
__eks_admin: [{policy: AmazonEKSClusterAdminPolicy}]

# The prefix separates groups of the identity provider from those of Kubernetes and of access entries.
__eks_oidc_prefix: "{{ eks_oidc.prefix | default('sso:') }}"
__eks_login: "{{ eks_oidc | dict2items | rejectattr('key', 'in', ['name', 'access', 'replace']) | items2dict }}"

__eks_volume_provisioner: {auto: ebs.csi.eks.amazonaws.com, managed: ebs.csi.aws.com}
