---
# Sets __mesh_needed. Pods that call the services, such as the gateway's, may leave the mesh only after them.
- name: Find out whether the services refuse callers outside the mesh
  slipway.platform.release_needs_info:
    kubeconfig: "{{ slipway.kubeconfig }}"
    namespaces: ["{{ slipway_namespace }}"]
    mesh: true
  register: __mesh_needed
  tags: always # the include has the tag of the caller's role
