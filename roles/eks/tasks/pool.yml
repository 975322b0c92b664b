---
# The built-in pools can't get tags. Without them, EKS creates no access entry for the nodes:
# https://docs.aws.amazon.com/eks/latest/userguide/create-node-class.html
- name: Ensure the access entry of the nodes
  slipway.platform.eks_access_entry:
    cluster: "{{ eks_name }}"
    entries:
      - {principal_arn: "{{ __eks_node_role }}", type: EC2, policies: [{policy: AmazonEKSAutoNodePolicy}]}
    tags: "{{ __eks_tags }}"

# EKS may install these kinds some seconds after the cluster is active.
# Until then, the task fails with `not_served`, and is repeated.
- name: Apply the class and the pool of the nodes
  slipway.platform.k8s_apply:
    kubeconfig: "{{ eks_kubeconfig }}"
    name: nodes
    namespace: kube-system
    definitions: "{{ lookup('slipway.platform.template', 'nodes.yml.j2') | from_yaml_all | list }}"
  register: __eks_pool
  until: __eks_pool is not failed or __eks_pool.not_served is not defined
  retries: 12
  delay: 5
