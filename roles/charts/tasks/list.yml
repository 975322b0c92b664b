---
# The list is the ConfigMap `charts`, which names the Helm releases that this role owns. The caller passes them in
# __charts_listed: the time of each one's first revision, by namespace/name.
- name: Apply the namespace, its network policy and the list
  slipway.platform.k8s_apply:
    kubeconfig: "{{ charts_kubeconfig }}"
    name: charts
    namespace: "{{ charts_namespace }}"
    definitions: "{{ lookup('slipway.platform.template', 'objects.yml.j2') | from_yaml_all | list }}"
