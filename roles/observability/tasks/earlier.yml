---
# The claims stay.
- name: Remove the programs that an earlier provider or namespace left
  slipway.platform.k8s_apply:
    kubeconfig: "{{ observability_kubeconfig }}"
    name: observability
    namespace: "{{ observability_earlier.namespace }}"
  vars: {__slipway_deletes: true}
