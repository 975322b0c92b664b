---
# Calls the role eks. checks/estimate.yml sets __estimate.

# A fact, since the inventory may set eks_oidc itself. As an input of the role, this expression would refer to itself.
- name: Set the company's login as a fact
  ansible.builtin.set_fact:
    __oidc: "{{ slipway.login or eks_oidc | default({}) }}"
  tags: eks

# Environments that share a cluster must have the same settings for it.
- name: Ensure the EKS cluster
  ansible.builtin.include_role:
    name: slipway.platform.eks
    apply:
      tags: eks
      module_defaults:
        group/slipway.platform.patched: "{{ slipway.patches.roles }}"
        slipway.platform.iam_role: "{{ slipway.iam }}"
  vars:
    eks_environment: "{{ slipway.cluster_environment }}"
    eks_kubeconfig: "{{ slipway.state_dir }}/kubeconfig"
    eks_oidc: "{{ __oidc }}"
    eks_shared_storage: "{{ slipway.shares_volumes }}"
    eks_pod_roles: "{{ slipway.pod_roles }}"
    eks_tags: "{{ aws_tags | default({}) }}"
    eks_auto_mode_vcpus: "{{ (__estimate | default({})).auto_mode_vcpus | default(2, true) }}"
  tags: eks
