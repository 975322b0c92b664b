---
# The templates read the result: the storage class of each program with a volume (`stores`), and a node selector.
- name: Check that the cluster can take the programs
  slipway.platform.observability_cluster_info:
    kubeconfig: "{{ observability_kubeconfig }}"
    namespace: "{{ observability_namespace }}"
    owner: "{{ __observability_owner if observability_watched else '' }}"
    stores: "{{ __observability_stores }}"
    storage_class: "{{ observability_storage_class }}"
    own_class: "{{ observability_cluster.storage_class | default('') }}"
    grows: "{{ observability_cluster.grows | default(false) }}"
    node_selector: "{{ observability_node_selector }}"
    tolerations: "{{ observability_tolerations }}"
  register: __observability_placement
