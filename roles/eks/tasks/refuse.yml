---
# Report mistakes in the inventory before creating the cluster, which takes 15 minutes. For an existing cluster, the modules report them anyway.
# These tasks run the modules in check mode. `(known after apply)` stands for an id that does not exist yet.
- name: Check the cluster settings
  slipway.platform.eks_cluster:
    name: "{{ eks_name }}"
    version: "{{ eks_version or omit }}"
    role_arn: (known after apply)
    upgrade_policy: STANDARD
    subnets: [(known after apply), (known after apply)]
    endpoint: "{{ __eks_endpoint }}"
    service_cidr: "{{ eks_service_cidr }}"
    # Only a recent boto3 knows the setting for the Gateway API.
    auto_mode: "{{ {'enabled': true, 'gateway_api': true} if eks_nodes == 'auto' else omit }}"
    tags: &tags "{{ __eks_tags }}"
  check_mode: true
  changed_when: false
  diff: false
  register: __eks_checked

- name: Check that this machine will reach the API of a new cluster
  ansible.builtin.assert:
    that: >-
      __eks_checked.status != 'absent' or eks_endpoint_public_cidrs | length > 0 or eks_api_reachable
      or (eks_vpc | length > 0 and eks_endpoint_private_cidrs | length > 0)
    fail_msg: >-
      eks_endpoint_public_cidrs is empty, so nothing outside the new VPC would reach the cluster's API, and this run would stop after it created the cluster.
      Write the public address of this machine, such as [203.0.113.7/32]. You can remove it when the VPC is connected to your network.
    quiet: true

- name: Check the access entries
  slipway.platform.eks_access_entry:
    cluster: "{{ eks_name }}"
    entries: "{{ __eks_entries }}"
  check_mode: true
  changed_when: false
  diff: false

- name: Look up the roles and users of the access entries
  slipway.platform.iam_principal_info:
    principals: "{{ eks_access | map(attribute='principal_arn') | list }}"
  register: __eks_principals

- name: Check that the roles and users of the access entries exist
  ansible.builtin.assert:
    that: __eks_principals.missing | length == 0
    fail_msg: >-
      eks_access names IAM roles or users that do not exist, so EKS would refuse their access entries:
      {% for arn, correct in __eks_principals.missing.items() %}{{ arn }} ({{ 'write ' ~ correct if correct else 'create it, or remove it from eks_access' }})
      {%- if not loop.last %}, {% endif %}{% endfor %}
    quiet: true

- name: Check the add-ons
  slipway.platform.eks_addon:
    cluster: "{{ eks_name }}"
    cluster_version: "{{ eks_version or __eks_checked.version }}"
    addons: "{{ __eks_addon_parts.addons }}"
    upgrades: "{{ eks_addon_upgrades }}"
    tags: *tags
    only_own: true
  check_mode: true
  changed_when: false
  diff: false

- name: Check the node groups
  slipway.platform.eks_nodegroup:
    cluster: "{{ eks_name }}"
    cluster_version: "{{ eks_version or __eks_checked.version }}"
    nodegroups: "{{ [__eks_later] | product(eks_nodegroups) | map('list') | map('combine') | list }}"
    tags: *tags
    only_own: true
  vars:
    __eks_later: {role_arn: (known after apply), subnets: [(known after apply)]}
  when: eks_nodes == 'managed'
  check_mode: true
  changed_when: false
  diff: false

- name: Check the quotas of the account
  ansible.builtin.include_tasks: quotas.yml
  when: __eks_checked.status == 'absent'
