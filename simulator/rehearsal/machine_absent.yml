---
- name: Remove the stand-ins for AWS
  hosts: all
  gather_facts: false
  tasks:
    - name: Remove the cluster
      ansible.builtin.include_role:
        name: slipway.platform.kind
      vars:
        kind_state: absent
        kind_name: "{{ rehearsal_name }}"
        kind_directory: "{{ rehearsal_around }}/kind"
        kind_kubeconfig: "{{ rehearsal_around }}/kubeconfig"
        kind_kubectl: "{{ rehearsal_around }}/bin/kubectl"

    - name: Remove the registry
      ansible.builtin.include_role:
        name: slipway.platform.registry
      vars:
        registry_provider: local
        registry_state: absent
        registry_name: "{{ rehearsal_name }}-registry"
        registry_network: "{{ rehearsal_name }}"
        registry_path: "{{ rehearsal_around }}/registry"
      when: not rehearsal_keeps_registry | default(false)
