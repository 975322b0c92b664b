---
# Calls the role kind. The caller may set __kind_tasks to run another of the role's task files.
- name: Start building the platform's images for a new cluster
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/prefetch.yml"
  when: kind_result is not defined and not ansible_check_mode
  tags: kind

- name: Ensure the kind cluster
  ansible.builtin.import_role:
    name: slipway.platform.kind
    tasks_from: "{{ __kind_tasks | default('main') }}"
    public: false
    rolespec_validate: false
  vars:
    kind_name: "slipway-{{ slipway.local_name }}"
    kind_directory: "{{ slipway.state_dir }}/kind"
    kind_kubeconfig: "{{ slipway.state_dir }}/kubeconfig"
    kind_kubectl: "{{ slipway.state_dir }}/bin/kubectl"
    kind_ports:
      - {host: "{{ ingress_http_port }}", node: 30080}
      - {host: "{{ ingress_https_port }}", node: 30443}
    kind_registries: "{{ slipway.node_registries }}"
    kind_oidc: "{{ slipway.login }}"
  tags: kind
