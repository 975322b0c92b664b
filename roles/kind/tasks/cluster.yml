---
- name: Ensure the kind cluster is {{ kind_state }}
  slipway.platform.kind_cluster:
    name: "{{ kind_name }}"
    state: "{{ kind_state }}"
    directory: "{{ kind_directory }}"
    kubeconfig: "{{ kind_kubeconfig }}"
    kubectl_link: "{{ kind_kubectl | default(omit, true) }}"
    image: "{{ __kind_node_image.image | default('') }}"
    kind: "{{ __kind_node_image.kind | default('') }}"
    kubectl: "{{ __kind_node_image.kubectl | default('') }}"
    nodes: "{{ kind_nodes }}"
    ports: "{{ kind_ports }}"
    api_port: "{{ kind_api_port }}"
    pod_subnet: "{{ kind_pod_subnet }}"
    service_subnet: "{{ kind_service_subnet }}"
    registries: "{{ kind_registries }}"
    audit_policy: "{{ role_path }}/files/audit-policy.yaml"
    token_webhook: "{{ kind_token_webhook or omit }}"
    login: "{{ __kind_login or omit }}"
    network_policy: "{{ kind_network_policy }}"
    pod_network: "{{ __kind_node_image.pod_network | default(omit, true) }}"
    upgrade: "{{ __kind_node_image.upgrade | default(omit, true) }}"
    volumes: "{{ __kind_node_image.volumes | default(omit, true) }}"
    snapshots: "{{ __kind_node_image.snapshots | default(omit, true) }}"
    timeout: "{{ kind_timeout }}"
  async: "{{ __kind_async }}"
  poll: 0
  register: __kind_cluster
