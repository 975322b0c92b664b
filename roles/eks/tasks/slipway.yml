---
- name: Read the caller's AWS identity
  slipway.platform.aws_account_info:
  register: __eks_caller

- name: Check the settings before creating anything
  ansible.builtin.include_tasks: refuse.yml
  when: eks_kubeconfig is not exists

# The next tasks take the policies of Auto Mode from the cluster's roles.
# So this task asks first, in check mode. `(known after apply)` stands for ids that later tasks provide.
- name: Check that node groups do not replace Auto Mode by accident
  slipway.platform.eks_cluster:
    name: "{{ eks_name }}"
    role_arn: (known after apply)
    subnets: [(known after apply), (known after apply)]
    auto_mode: {enabled: false}
    tags: "{{ __eks_tags }}"
  when: eks_nodes == 'managed'
  check_mode: true
  changed_when: false
  diff: false

- name: Ensure the network, roles, keys and logs
  ansible.builtin.include_tasks: base.yml

- name: Ensure the control plane and its kubeconfig
  ansible.builtin.include_tasks: cluster.yml

- name: Ensure access to the cluster
  ansible.builtin.include_tasks: access.yml

- name: Ensure nodes, add-ons and storage
  ansible.builtin.include_tasks: parts.yml
