---
# Both tasks delete by applying an empty set: the modules remove the members of a set that are no longer listed.
# __slipway_deletes only tells the run's report that a task deletes.
# The volumes' claims stay, and so does the password in the secret store, in case observability is switched on again.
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
