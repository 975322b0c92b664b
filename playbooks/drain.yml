---
# ansible-playbook playbooks/drain.yml -i local -e node=slipway-local-worker [-e back=true]
# Moves all pods off a node without a failed request, for example before a repair or an upgrade. With back=true, the node accepts pods again.
- name: Take a node out of service, or bring it back
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.k8s: {kubeconfig: "{{ slipway.kubeconfig }}"}
  vars:
    slipway_stage: drain
    __if_asleep: goes on
    slipway_needs: [cluster_result]
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Find the nodes
      kubernetes.core.k8s_info:
        kind: Node
      register: __drain_nodes

    - name: Check the name of the node
      ansible.builtin.assert:
        that: node is defined and node in __drain_names
        fail_msg: >-
          {{ node | default('nothing') | slipway.platform.printable }} is not a node of this cluster; write -e node= and one of these names:
          {{ __drain_names | join(', ') }}
        quiet: true
      vars:
        __drain_names: "{{ __drain_nodes.resources | map(attribute='metadata.name') }}"

    # A service allows only as many evictions as it can bear. The rest follow when the new pods are ready.
    - name: Move the pods off the node
      kubernetes.core.k8s_drain:
        name: "{{ node }}"
        delete_options: {ignore_daemonsets: true, delete_emptydir_data: true, wait_timeout: 120, wait_sleep: 1}
      register: __drain
      until: __drain is succeeded or 'disruption budget' not in __drain.msg
      retries: 120
      delay: 5
      when: not back | default(false) | bool

    - name: Let the node accept pods
      kubernetes.core.k8s_drain:
        name: "{{ node }}"
        state: uncordon
      when: back | default(false) | bool

    - name: Wait for the pods
      kubernetes.core.k8s_info:
        kind: Deployment
        api_version: apps/v1
      register: __drain_deployments
      until: __drain_deployments.resources | selectattr('status.unavailableReplicas', 'defined') | length == 0
      retries: 60
      delay: 5
      when: not ansible_check_mode
