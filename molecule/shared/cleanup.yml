---
# Probes and idle servers would slow down all later scenarios.
- name: Remove the pods of this scenario
  hosts: localhost
  gather_facts: false
  vars_files: [../../playbooks/vars.yml]
  vars:
    __scenario: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME') }}"
    __namespaces:
      default: [amqp, mysql, observability]
      promotion: [molecule-dev, molecule-stage, molecule-prod]
    __emptied: "{{ __namespaces[__scenario] | default([__scenario]) if (slipway_state_dir ~ '/kubeconfig') is exists else [] }}"
  tasks:
    - name: Remove the workloads in its namespaces
      ansible.builtin.command:
        argv:
          - "{{ slipway_state_dir }}/bin/kubectl"
          - "--kubeconfig={{ slipway_state_dir }}/kubeconfig"
          - "--namespace={{ item }}"
          - delete
          - deployments,statefulsets
          - --all
          - --wait=false
      loop: "{{ __emptied }}"
      changed_when: true

    # Later roles trust the results: backup would fail, since it finds no server to dump.
    - name: Empty the results of the removed servers
      slipway.platform.results:
        directory: "{{ slipway_state_dir }}/results"
        state_backend: "{{ slipway.state_backend | default(omit, true) }}"
        values: "{{ {item: {}} }}"
      loop: "{{ __emptied | product(['_result']) | map('join') | select('in', slipway.server_results) }}"
