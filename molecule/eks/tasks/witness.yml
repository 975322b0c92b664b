---
# The modules of amazon.aws share no code with ours, so they don't repeat a mistake in the way that ours read AWS.
- name: Read the VPC with amazon.aws
  amazon.aws.ec2_vpc_net_info:
    filters: {"tag:slipway:cluster": slipway-molecule}
  register: __witness_vpc

- name: Read the subnets with amazon.aws
  amazon.aws.ec2_vpc_subnet_info:
    subnet_ids: "{{ eks_result.subnets.private.values() | list }}"
  register: __witness_subnets

- name: Read the NAT gateways with amazon.aws
  amazon.aws.ec2_vpc_nat_gateway_info:
    filters: {vpc-id: "{{ eks_result.vpc.id }}", state: available}
  register: __witness_gateways

- name: Read the route tables with amazon.aws
  amazon.aws.ec2_vpc_route_table_info:
    filters: {association.subnet-id: "{{ eks_result.subnets.private.values() | list }}"}
  register: __witness_routes

- name: Check that amazon.aws sees the network
  ansible.builtin.assert:
    that:
      - __witness_vpc.vpcs | map(attribute='id') == [eks_result.vpc.id]
      - __witness_vpc.vpcs[0].cidr_block == '10.20.0.0/16' and __witness_vpc.vpcs[0].enable_dns_hostnames
      - __witness_subnets.subnets | map(attribute='availability_zone') | sort == ['eu-central-1a', 'eu-central-1b', 'eu-central-1c']
      - __witness_subnets.subnets | selectattr('map_public_ip_on_launch') | length == 0
      - __witness_gateways.result | map(attribute='subnet_id') | sort == eks_result.subnets.public.values() | sort
      - __outward | map(attribute='nat_gateway_id') | sort == __witness_gateways.result | map(attribute='nat_gateway_id') | sort
    quiet: true
  vars:
    __routes: "{{ __witness_routes.route_tables | map(attribute='routes') | flatten | selectattr('destination_cidr_block', 'defined') }}"
    __outward: "{{ __routes | selectattr('destination_cidr_block', 'eq', '0.0.0.0/0') }}"

- name: Read the role of the nodes with amazon.aws
  tags: deep
  amazon.aws.iam_role_info:
    name: slipway-molecule-nodes
  register: __witness_nodes

- name: Read the key of the Secrets with amazon.aws
  tags: deep
  amazon.aws.kms_key_info:
    alias: slipway-molecule-secrets
  register: __witness_key

- name: Read the log group with amazon.aws
  tags: deep
  amazon.aws.cloudwatchlogs_log_group_info:
    log_group_name: /aws/eks/slipway-molecule/cluster
  register: __witness_logs

- name: Check that amazon.aws sees the role, key and logs
  tags: deep
  ansible.builtin.assert:
    that:
      - __role.arn == eks_result.node_role
      - __role.assume_role_policy_document.Statement | map(attribute='Principal') == [dict(Service='ec2.amazonaws.com')]
      - __role.managed_policies | map(attribute='policy_name') | sort == ['AmazonEC2ContainerRegistryPullOnly', 'AmazonEKSWorkerNodeMinimalPolicy']
      - __witness_key.kms_keys | map(attribute='enable_key_rotation') == [true]
      - __witness_logs.log_groups | map(attribute='retention_in_days') == [30]
    quiet: true
  vars:
    __role: "{{ __witness_nodes.iam_roles | first }}"
