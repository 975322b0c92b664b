---
- name: Ensure the node image is built
  slipway.platform.kind_node_image:
    files: "{{ role_path }}/files"
    kubernetes_version: "{{ kind_kubernetes_version }}"
    suite: "{{ kind_debian_suite }}"
    image: "{{ kind_node_image }}"
    upstream: "{{ __kind_upstream_image }}"
    snapshots: "{{ kind_snapshots }}"
    directory: "{{ kind_directory }}"
  register: __kind_node_image
  when: kind_state == "present"
