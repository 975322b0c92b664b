---
- name: Check that the cluster is Slipway's own
  ansible.builtin.assert:
    that: eks_cluster == 'slipway'
    fail_msg: "eks_cluster is existing, so the role never removes the cluster: leave out eks_state"
    quiet: true

- name: Remove the node groups
  slipway.platform.eks_nodegroup:
    cluster: "{{ eks_name }}"
    nodegroups: "{{ __eks_names_of_nodegroups }}"
    state: absent
    tags: &tags "{{ __eks_tags }}"
    only_own: true
  when: eks_nodes == 'managed'
  vars: {__slipway_deletes: true}

- name: Remove the cluster
  slipway.platform.eks_cluster:
    name: "{{ eks_name }}"
    state: absent
    unprotect: true
    tags: *tags
    timeout: "{{ eks_timeout }}"
  vars: {__slipway_deletes: true}

- name: Remove the leftovers of its controllers
  slipway.platform.aws_sweep:
    clusters: ["{{ eks_name }}"]
    log_groups:
      - /aws/eks/{{ eks_name }}/
      - /aws/otel/containerinsights/{{ eks_name }}/
      - /aws/cwagent/{{ eks_name }}/
      - /aws/containerinsights/{{ eks_name }}/
    only_own: true
  vars: {__slipway_deletes: true}

- name: Remove the file system of shared volumes, or only the way to it
  slipway.platform.efs_file_system:
    name: "{{ eks_name }}"
    state: absent
    keep_data: "{{ eks_keep_data }}"
    tags: *tags
    only_own: true
  vars: {__slipway_deletes: true}

- name: Remove the security groups from the existing network
  ansible.builtin.include_tasks: existing_network.yml
  when: eks_vpc | length > 0
  vars: {__slipway_deletes: true}

# AWS deletes the network interfaces of load balancers some minutes after the load balancers.
# Until then, the task fails with these interfaces in `holders`, and is repeated.
- name: Remove the network
  slipway.platform.vpc:
    name: "{{ eks_name }}"
    environment: "{{ eks_environment }}"
    state: absent
  register: __eks_vpc
  until: __eks_vpc is not failed or __eks_vpc.holders is not defined
  retries: 20
  delay: 15
  when: eks_vpc | length == 0
  vars: {__slipway_deletes: true}

- name: Remove the IAM roles
  slipway.platform.iam_role:
    roles: "{{ __eks_roles }}"
    state: absent
    tags: *tags
    only_own: true
  vars: {__slipway_deletes: true}

- name: Schedule the deletion of the KMS key
  slipway.platform.kms_key:
    keys: [{alias: "alias/{{ eks_name }}-secrets"}]
    state: absent
    tags: *tags
    only_own: true

- name: Remove the logs
  slipway.platform.log_group:
    groups: [{name: "/aws/eks/{{ eks_name }}/cluster"}]
    state: absent
    tags: *tags
    only_own: true
  vars: {__slipway_deletes: true}

- name: Remove the kubeconfig
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: ["{{ eks_kubeconfig }}", "{{ eks_kubeconfig }}.token.py"]
  vars: {__slipway_deletes: true}

- name: Return the role's result
  ansible.builtin.set_fact:
    eks_result: {provider: eks, name: "{{ eks_name }}"}
