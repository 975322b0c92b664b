---
# Add-ons need nodes, so new node groups come first. Existing node groups are upgraded after the add-ons.
- name: Ensure the node groups
  slipway.platform.eks_nodegroup:
    cluster: "{{ eks_name }}"
    cluster_version: "{{ __eks_version }}"
    nodegroups: "{{ __eks_nodegroups }}"
    tags: "{{ __eks_tags }}"
    timeout: "{{ eks_timeout }}"
    only_own: true
  when: eks_nodes == 'managed'
  register: __eks_groups

# __eks_has_own_pool is true for Auto Mode with eks_tag_nodes.
- name: Ensure the pool of nodes with tags
  ansible.builtin.include_tasks: pool.yml
  when: __eks_has_own_pool

- name: Ensure the add-ons
  slipway.platform.eks_addon:
    cluster: "{{ eks_name }}"
    cluster_version: "{{ __eks_version }}"
    addons: "{{ __eks_addons }}"
    upgrades: "{{ eks_addon_upgrades }}"
    tags: "{{ __eks_tags }}"
    timeout: "{{ eks_timeout }}"
    only_own: true

# __eks_late_nodegroups has the groups whose version differs from the cluster's, unless the inventory sets theirs.
- name: Upgrade the node groups to the cluster's version
  slipway.platform.eks_nodegroup:
    cluster: "{{ eks_name }}"
    cluster_version: "{{ __eks_version }}"
    nodegroups: "{{ __eks_late_nodegroups }}"
    tags: "{{ __eks_tags }}"
    timeout: "{{ eks_timeout }}"
    only_own: true
  when: __eks_late_nodegroups | length > 0

- name: Apply the storage class of shared volumes
  slipway.platform.k8s_apply:
    kubeconfig: "{{ eks_kubeconfig }}"
    name: shared-storage
    namespace: kube-system
    definitions: ["{{ lookup('slipway.platform.template', 'shared_storage.yml.j2') | from_yaml }}"]
  when: eks_shared_storage

- name: Apply the storage class and enforce network policies
  slipway.platform.k8s_apply:
    kubeconfig: "{{ eks_kubeconfig }}"
    name: cluster
    namespace: kube-system
    definitions: "{{ lookup('slipway.platform.template', 'cluster.yml.j2') | from_yaml_all | select | list }}"
