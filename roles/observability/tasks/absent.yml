---
# The claims stay, so that the data is there when observability is switched on again, and so does the password in the store.
- name: Remove the programs
  slipway.platform.k8s_apply:
    kubeconfig: "{{ observability_kubeconfig }}"
    name: observability
    namespace: "{{ observability_earlier.namespace | default(observability_namespace) }}"
  vars: {__slipway_deletes: true}

- name: Remove the copy of the password
  slipway.platform.secret_store:
    kubeconfig: "{{ observability_kubeconfig }}"
    set: observability
    store_namespace: "{{ observability_store_namespace }}"
  vars: {__slipway_deletes: true}
