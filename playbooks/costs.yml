---
# ansible-playbook playbooks/costs.yml -i prod [-e days=7]
# Shows what each service requests, uses and costs, with advice as lines to paste. It changes nothing.
# The callback slipway.platform.report writes the same as a page: .slipway/<environment>/reports/costs.html.
# tasks/checks/estimate.yml sets __estimate.
- name: Show the costs
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: costs
    slipway_reads: true
  tasks:
    - name: Check the inventory and the report, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/report.yml

    - name: Read the services
      ansible.builtin.import_tasks: tasks/checks/score_of_checkout.yml
      when: slipway.on_aws

    - name: Estimate the costs besides the nodes
      ansible.builtin.import_tasks: tasks/checks/estimate.yml
      vars:
        __shows_estimate: false
      when: slipway.on_aws

    - name: Show requests, use, advice and costs
      slipway.platform.cost_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        environment: "{{ slipway_environment }}"
        namespace: "{{ slipway_namespace }}"
        services: "{{ slipway_services }}"
        project_dir: "{{ slipway_project_dir }}"
        resources: "{{ slipway_resources | default([]) }}"
        released: "{{ release_result.services | default({}) }}"
        cluster: "{{ 'embedded' if cluster_provider == 'kind' else 'shared' if cluster_provider == 'existing' or slipway.shares_cluster else 'own' }}"
        database_namespaces: "{{ [slipway.namespaces.postgres] + slipway.server_namespaces }}"
        platform_namespaces: "{{ slipway.namespaces.values() | list + [slipway.namespaces.observability ~ '-agents'] }}"
        monitoring: "{{ observability_result | default({}) }}"
        ca_file: "{{ ingress_result.ca_file | default(omit, true) }}"
        cloudwatch: "{{ slipway.aws | combine({'cluster': slipway.observability_cluster.name}) if __in_cloudwatch else omit }}"
        days: "{{ days | default(omit) }}"
        prices: "{{ slipway_prices | default(omit, true) }}"
        estimate: "{{ __estimate if slipway.on_aws else omit }}"
      vars:
        __in_cloudwatch: "{{ slipway.observability_provider == 'aws' and slipway.observability_profile != 'off' }}"
