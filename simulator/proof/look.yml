---
# Before a proof: an environment that exists must not be removed by it. Writes what it finds to proof_file.
- name: Look at the environment before its proof
  hosts: all
  gather_facts: false
  vars_files: [../../playbooks/vars.yml, ../../playbooks/vars/site.yml]
  module_defaults:
    group/slipway.platform.aws: {region: "{{ slipway.aws.region }}", profile: "{{ slipway.aws.profile }}"}
  tasks:
    - name: Check the settings and estimate the cost
      ansible.builtin.include_tasks: ../../playbooks/tasks/preflight/site.yml
      vars:
        slipway_stage: build # the first stage of site.yml, which needs no cluster
        __only_stages: [build]
        slipway_reads: true

    - name: Check that the environment has a cluster of its own on AWS
      ansible.builtin.assert:
        that: cluster_provider == 'eks' and not slipway.shares_cluster
        fail_msg: environment {{ slipway_environment }} has no EKS cluster of its own, so it can't be proven on AWS; choose one that has
        quiet: true

    # An approval is for one plan, and a plan needs the environment.
    - name: Check that a promotion needs no approvals
      ansible.builtin.assert:
        that: (lookup('ansible.builtin.file', __proof_policy) | from_yaml).gates.approvals is not defined
        fail_msg: >-
          {{ __proof_policy }} asks for approvals, which nobody can give before the environment exists; for the proof, add a copy without them:
          --promote promotion_policy=FILE
        quiet: true
      vars:
        __proof_policy: "{{ promotion_policy | default(inventory_dir ~ '/policy.yml') }}"
      when: proof_promotes

    - name: Read the state of the cluster
      slipway.platform.eks_cluster_info:
        name: "{{ eks_name }}"
      register: __proof_cluster

    - name: Write what was found
      ansible.builtin.copy:
        dest: "{{ proof_file }}"
        content: "{{ __proof_found | to_json }}"
        mode: "0600"
      check_mode: false
      vars:
        __proof_found:
          environment: "{{ slipway_environment }}"
          region: "{{ aws_region }}"
          cluster: "{{ __proof_cluster.status }}"
          monthly: "{{ __estimate.total }}"
          waivers: "{{ slipway_waivers | default({}) }}"
