---
- name: Ensure the registry
  ansible.builtin.import_role:
    name: slipway.platform.registry
    public: false
    rolespec_validate: false
  vars:
    registry_name: "slipway-{{ slipway.local_name }}-registry"
    registry_network: "slipway-{{ slipway.local_name }}"
    registry_path: "{{ slipway.state_dir }}/registry"
    registry_tls: "{{ slipway.tls.registry }}"
    registry_repositories: "{{ slipway.repositories }}"
    registry_tags: "{{ slipway.registry_tags }}"
  tags: registry
