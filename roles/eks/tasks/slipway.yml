---
- name: Read the caller's AWS identity
  slipway.platform.aws_account_info:
  register: __eks_caller

- name: Check the settings before creating anything
  ansible.builtin.include_tasks: refuse.yml
  when: eks_kubeconfig is not exists

- name: Ensure the network, roles, keys and logs
  ansible.builtin.include_tasks: base.yml

- name: Ensure the control plane and its kubeconfig
  ansible.builtin.include_tasks: cluster.yml

- name: Ensure access to the cluster
  ansible.builtin.include_tasks: access.yml

- name: Ensure nodes, add-ons and storage
  ansible.builtin.include_tasks: parts.yml
