---
- name: Ensure the node image
  ansible.builtin.import_tasks: node_image.yml

- name: Ensure the cluster
  ansible.builtin.import_tasks: cluster.yml

# image_failed is true if a new cluster did not come up and another image can follow. Its nodes are then gone.
- name: Replace a node image that failed
  ansible.builtin.include_tasks: fallback.yml
  when: __kind_cluster.image_failed

- name: Show the connections that network policies would refuse
  ansible.builtin.debug:
    msg: "{{ __kind_cluster.refused }}"
  vars: {__slipway_heading: The connections that network policies would refuse}
  when: __kind_cluster.refused | length > 0

# Without a login, there is only something to do if an earlier run had one: it wrote the kubeconfig for people.
- name: Ensure the access for people
  ansible.builtin.include_tasks: access.yml
  when:
    - kind_state == 'present'
    - kind_oidc | length > 0 or (kind_kubeconfig ~ '.login') is exists

- name: Return the role's result
  ansible.builtin.set_fact:
    kind_result:
      provider: kind
      name: "{{ __kind_cluster.name }}"
      kubeconfig: "{{ __kind_cluster.kubeconfig }}"
      endpoint: "{{ __kind_cluster.endpoint }}"
      nodes: "{{ __kind_cluster.nodes }}"
      zones: "{{ __kind_cluster.zones }}"
      kubernetes_version: "{{ __kind_cluster.kubernetes_version or __kind_node_image.kubernetes_version | default('') or kind_kubernetes_version }}"
      node_image: "{{ __kind_node_image.origin | default('') }}"
      note: "{{ __kind_node_image.note | default('') }}"
      network_policy: "{{ __kind_cluster.network_policy }}"
      storage_class: "{{ __kind_cluster.storage_class }}"
      shared_storage_class: "{{ __kind_cluster.storage_class }}"
      volumes_dir: "{{ __kind_cluster.volumes_dir }}"
      certificates: {cluster: [{kubeconfig: "{{ __kind_cluster.kubeconfig }}", kind: "{{ __kind_cluster.name }}"}]}
