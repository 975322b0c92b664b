---
- name: Ensure a cluster of Slipway's own
  ansible.builtin.include_tasks: slipway.yml
  when: eks_cluster == 'slipway'

- name: Use the existing cluster
  ansible.builtin.include_tasks: existing.yml
  when: eks_cluster == 'existing'

# `purge` deletes the namespace's other associations, but only those that have the tags in `marks`.
- name: Assign their IAM roles to the services
  slipway.platform.eks_pod_identity_association:
    cluster: "{{ eks_name }}"
    associations: "{{ eks_pod_roles.associations }}"
    purge: true
    purge_namespace: "{{ eks_pod_roles.namespace }}"
    purge_only: "{{ eks_pod_roles.marks }}"
    tags: "{{ eks_pod_roles.tags }}"
    only_own: true
  when: eks_pod_roles | length > 0

# Either include above registers __eks_cluster and __eks_vpc. __eks_parts has the values that depend on whether the
# cluster is Slipway's own.
- name: Return the role's result
  ansible.builtin.set_fact:
    eks_result:
      provider: eks
      name: "{{ eks_name }}"
      arn: "{{ __eks_cluster.arn }}"
      kubeconfig: "{{ eks_kubeconfig }}"
      endpoint: "{{ __eks_cluster.endpoint }}"
      zones: "{{ eks_zones }}"
      kubernetes_version: "v{{ __eks_cluster.version }}"
      # The role turns policies on, but only verify.yml tries them.
      network_policy: unknown
      storage_class: "{{ __eks_parts.storage_class }}"
      shared_storage_class: "{{ __eks_parts.shared_storage_class }}"
      vpc:
        id: "{{ __eks_vpc.vpc_id }}"
        cidr: "{{ __eks_vpc.cidr }}"
        further_cidrs: "{{ __eks_vpc.further_cidrs | default([]) }}"
      subnets:
        public: "{{ __eks_vpc.public_subnets }}"
        private: "{{ __eks_vpc.private_subnets }}"
        isolated: "{{ __eks_vpc.isolated_subnets }}"
      security_group: "{{ __eks_cluster.security_group }}"
      node_role: "{{ __eks_parts.node_role }}"
      # Auto Mode resolves names on the nodes, outside any pod; with node groups, DNS runs in labelled pods.
      dns: "{{ [__eks_cluster.dns_address] if eks_nodes == 'auto' else [] }}"
      user_tags: "{{ __eks_parts.user_tags }}"
      zones_on_demand: "{{ eks_zones if eks_nodes == 'auto' else [] }}"
      # Without the remaining days: they differ every day, though nothing changed.
      support: "{{ __eks_cluster.support | dict2items | rejectattr('key', 'equalto', 'standard_days_left') | items2dict }}"
      certificates:
        cluster:
          # This machine cannot reach the nodes, and EKS renews the certificates of their kubelets.
          - {kubeconfig: "{{ eks_kubeconfig }}", nodes: false}
