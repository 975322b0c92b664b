---
- name: Check the existing network
  slipway.platform.existing_vpc:
    name: "{{ eks_name }}"
    vpc: "{{ eks_vpc }}"
    zones: "{{ eks_zones }}"
  register: __eks_vpc

- name: Read the existing cluster
  slipway.platform.eks_cluster_info:
    name: "{{ eks_name }}"
  register: __eks_cluster

- name: Write a kubeconfig without a token
  slipway.platform.eks_kubeconfig:
    cluster: "{{ eks_name }}"
    path: "{{ eks_kubeconfig }}"
