---
# kubernetes.core shares no code with our modules, so it doesn't repeat a mistake in the way that ours read a cluster.
- name: Read the Deployment with kubernetes.core
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    api_version: apps/v1
    kind: Deployment
    namespace: release
    name: echo
  register: __witness_deployment

- name: Read the pods with kubernetes.core
  kubernetes.core.k8s_info:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    kind: Pod
    namespace: release
    label_selectors: [app.kubernetes.io/name=echo, app.kubernetes.io/component=service]
  register: __witness_pods

- name: Check that kubernetes.core sees two ready pods with the released digest
  ansible.builtin.assert:
    that:
      - __witness_deployment.resources | map(attribute='spec.replicas') == [2]
      - __witness_deployment.resources | map(attribute='status.readyReplicas') == [2]
      - __witness_containers | map(attribute='image') == [ingress_result.image, ingress_result.image]
    quiet: true
  vars:
    __witness_staying: "{{ __witness_pods.resources | rejectattr('metadata.deletionTimestamp', 'defined') }}"
    __witness_containers: "{{ __witness_staying | map(attribute='spec.containers') | flatten }}"
