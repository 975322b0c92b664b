---
# Starts the stand-ins for AWS: a registry behind ECR, the simulated AWS, and the cluster behind EKS. Their settings are taken from the environment's
# inventory. The environment itself is not created here.
- name: Start the stand-ins for AWS
  hosts: all
  gather_facts: false
  vars:
    __tls: "{{ rehearsal_around }}/tls"
    __moved: "{{ aws_region == rehearsal_lost | default('') }}"
    __region: "{{ __backups.standby.region if __moved else aws_region }}"
    __zones: "{{ __backups.standby.zones | default(eks_zones | map('replace', aws_region, __region), true) if __moved else eks_zones }}"
    __ecr: "{{ aws_account_id }}.dkr.ecr.{{ __region }}.amazonaws.com"
    __operator: "{{ secrets_operator_image | default('ghcr.io/external-secrets/external-secrets') }}"
    __backups: "{{ {'store': {}, 'standby': {}} | combine(slipway_backups if slipway_backups | default(none) is mapping else {}) }}"
    __world: "{{ lookup('ansible.builtin.file', rehearsal_around ~ '/world/state.json') | from_json }}"
  tasks:
    - name: Check that the environment is on AWS
      ansible.builtin.assert:
        that: cluster_provider == 'eks' and registry_provider == 'ecr'
        fail_msg: >-
          {{ slipway_environment }} is not rehearsed: its cluster_provider is {{ cluster_provider }} and its registry_provider {{ registry_provider }},
          but a rehearsal needs eks and ecr. Without AWS, use the environment itself: ansible-playbook site.yml -i {{ slipway_environment }}
        quiet: true

    - name: Write the facts of the environment
      ansible.builtin.copy:
        content: "{{ __facts | to_nice_json }}"
        dest: "{{ rehearsal_around }}/facts.json"
        mode: "0644"
      vars:
        __facts:
          account: "{{ aws_account_id | string }}"
          region: "{{ __region }}"
          standby: "{{ __backups.standby.region | default('') }}"
          profile: "{{ aws_profile | default('') }}"
          zone: "{{ (ingress_aws | default({})).zone | default('') if ingress_provider == 'aws' else '' }}"
          people: "{{ eks_access | default([]) | map(attribute='principal_arn') | unique | list }}"
          store_account: "{{ __backups.store.account | default('') | string }}"
          store_profile: "{{ __backups.store.profile | default('') }}"

    - name: Write the settings of the backups
      ansible.builtin.copy:
        content: "{{ slipway_backups | default({}) | to_nice_json }}"
        dest: "{{ rehearsal_around }}/backups.json"
        mode: "0644"

    # A rehearsal has no earlier environment from which its services could come.
    - name: Write the waiver with which the checkout is released
      ansible.builtin.copy:
        content: "{{ {'slipway_waivers': slipway_waivers | default({}) | combine(__own)} | to_nice_json }}"
        dest: "{{ rehearsal_around }}/waivers.json"
        mode: "0644"
      vars:
        __own: {checkout_before_promotion: ["{{ slipway_environment }}"]}

    - name: Write the settings that name resources of a company
      ansible.builtin.copy:
        content: "{{ __named | to_nice_json }}"
        dest: "{{ rehearsal_around }}/company.json"
        mode: "0600"
      vars:
        __named:
          aws_account_id: "{{ aws_account_id | string }}"
          aws_permissions_boundary: "{{ aws_permissions_boundary | default('') }}"
          eks_cluster: "{{ eks_cluster | default('') }}"
          eks_name: "{{ eks_name }}"
          eks_vpc: "{{ eks_vpc | default({}) }}"
          eks_zones: "{{ __zones }}"
          ingress_aws: "{{ ingress_aws | default({}) }}"
          ingress_dns: "{{ ingress_dns | default({}) }}"
          postgres_clients: "{{ postgres_clients | default([]) }}"
          slipway_domain: "{{ slipway_domain }}"
          slipway_services: "{{ slipway_services }}"

    - name: Ensure the certificates of the registry
      slipway.platform.local_ca:
        path: "{{ __tls }}"
        certificates:
          - {name: registry, dns: [localhost, "{{ rehearsal_name }}-registry"], ip: [127.0.0.1]}

    - name: Choose the node image as the environment local does
      ansible.builtin.set_fact:
        kind_node_image: "{{ kind_node_image | default('quickest') }}"

    - name: Start building the node image in the background
      ansible.builtin.include_role:
        name: slipway.platform.kind
        tasks_from: prefetch
      vars:
        kind_directory: "{{ rehearsal_around }}/kind"

    - name: Ensure the registry behind ECR
      ansible.builtin.include_role:
        name: slipway.platform.registry
      vars:
        registry_provider: local
        registry_state: present
        registry_name: "{{ rehearsal_name }}-registry"
        registry_network: "{{ rehearsal_name }}"
        registry_path: "{{ rehearsal_around }}/registry"
        registry_port: "{{ rehearsal_ports.registry }}"
        registry_pull_port: "{{ rehearsal_ports.pull }}"
        registry_tls:
          ca_file: "{{ __tls }}/ca.crt"
          cert_file: "{{ __tls }}/registry.crt"
          key_file: "{{ __tls }}/registry.key"

    - name: Start the simulated AWS
      ansible.builtin.include_tasks: aws.yml
      vars:
        rehearsal_world: "{{ rehearsal_around }}/world"
        rehearsal_network: "{{ rehearsal_name }}"
        rehearsal_kubeconfig: "{{ rehearsal_around }}/kubeconfig"
        rehearsal_volumes: "{{ rehearsal_around }}/kind/volumes"
        rehearsal_account: "{{ aws_account_id }}"
        rehearsal_region: "{{ [aws_region, __backups.store.region | default(''), __backups.standby.region | default('')] | select | unique | join(',') }}"
        rehearsal_operator: "{{ __operator }}"
        rehearsal_growing: true

    - name: Ensure the cluster behind EKS
      ansible.builtin.include_role:
        name: slipway.platform.kind
      vars:
        kind_state: present
        kind_name: "{{ rehearsal_name }}"
        kind_directory: "{{ rehearsal_around }}/kind"
        kind_kubeconfig: "{{ rehearsal_around }}/kubeconfig"
        kind_kubectl: "{{ rehearsal_around }}/bin/kubectl"
        kind_api_port: "{{ rehearsal_ports.api }}"
        kind_ports: []
        kind_nodes: "{{ [{'role': 'control-plane'}] + __workers }}"
        __workers: >-
          {%- set items = [] -%}
          {%- for zone in __zones -%}
          {%-   set _ = items.append({'role': 'worker', 'zone': zone}) -%}
          {%- endfor -%}
          {{ items }}
        kind_registries:
          - {host: "{{ __ecr }}", endpoint: "{{ __pull }}", ca_file: "{{ __world.ca_file }}"}
          - {host: "{{ __operator | split('/') | first }}", endpoint: "{{ __pull }}", ca_file: "{{ __world.ca_file }}"}
        __pull: "https://{{ __world.address }}:{{ __world.ports.pull }}"
        # Load balancers of the world reach pods from this machine, not from the subnets that policies name.
        kind_network_policy: observed
        kind_token_webhook: "{{ __world.webhook_file }}"

    - name: Write the versions of Kubernetes here and on EKS
      ansible.builtin.copy:
        content: "{{ {'here': kind_result.kubernetes_version, 'eks': eks_version | default('') | string} | to_json }}"
        dest: "{{ rehearsal_around }}/versions.json"
        mode: "0644"
