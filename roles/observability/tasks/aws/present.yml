---
- name: Check the settings for AWS
  ansible.builtin.assert:
    that:
      - observability_cluster.name | default('') | length > 0
      - observability_environment | length > 0
      - observability_logs_retention is match('[0-9]+d\\Z')
    fail_msg: >-
      observability_provider is aws: set observability_cluster to a map with the name of the EKS cluster, observability_environment to a name, and
      observability_logs_retention to days, such as 30d
    quiet: true

- name: Compute alarms, dashboards and notices from the services
  slipway.platform.cloudwatch_config:
    cluster: "{{ observability_cluster.name }}"
    namespaces: "{{ observability_cluster.namespaces | default([]) }}"
    namespace: "{{ observability_services_namespace }}"
    load_balancer: "{{ __observability_aws_balancer }}"
    certificate: "{{ (observability_gateway.certificate | default({})).arn | default('') }}"
    database: "{{ observability_database }}"
    backups: "{{ observability_backups }}"
    services: "{{ observability_services }}"
    alerts: "{{ observability_alerts }}"
    receivers: "{{ observability_receivers }}"
  register: __observability_aws_config

- name: Ensure the IAM role of the agent
  slipway.platform.iam_role:
    roles:
      - name: "{{ __observability_aws_role }}"
        description: Add-on {{ __observability_aws_addon }} of {{ observability_cluster.name }}
        trust: "{{ __observability_aws_trust }}"
        managed_policies: [CloudWatchAgentServerPolicy]
    tags: "{{ __observability_aws_tags }}"
    only_own: true
  register: __observability_aws_iam
  when: observability_addon == 'slipway'

# The agent would create these groups without a retention.
- name: Ensure the log groups and their retention
  slipway.platform.log_group:
    groups: "{{ __observability_aws_retentions }}"
    tags: "{{ __observability_aws_tags }}"
    only_own: true
  when: observability_addon == 'slipway'

- name: Ensure the EKS add-on that collects metrics, logs and traces
  slipway.platform.eks_addon:
    cluster: "{{ observability_cluster.name }}"
    upgrades: "{{ observability_addon_upgrades }}"
    addons:
      - name: "{{ __observability_aws_addon }}"
        version: newest
        conflicts: overwrite
        configuration: "{{ __observability_aws_configuration }}"
        pod_identity: [{service_account: cloudwatch-agent, role_arn: "{{ __observability_aws_iam.roles[__observability_aws_role].arn }}"}]
    tags: "{{ __observability_aws_tags }}"
    timeout: "{{ observability_timeout }}"
    only_own: true
  when: observability_addon == 'slipway'

- name: Ensure the topics that send notices
  slipway.platform.sns_topic:
    topics:
      - {name: "{{ __observability_aws_topics.page }}", subscriptions: "{{ __observability_aws_config.subscriptions.page }}"}
      - {name: "{{ __observability_aws_topics.ticket }}", subscriptions: "{{ __observability_aws_config.subscriptions.ticket }}"}
    tags: "{{ observability_tags }}"
    only_own: true
  register: __observability_aws_notices

- name: Ensure the alarms
  slipway.platform.cloudwatch_alarm:
    prefix: "{{ __observability_aws_prefix }}"
    alarms: "{{ __observability_aws_alarms }}"
    tags: "{{ observability_tags }}"
    only_own: true

- name: Ensure the dashboards
  slipway.platform.cloudwatch_dashboard:
    prefix: "{{ __observability_aws_boards }}"
    dashboards: "{{ __observability_aws_config.dashboards }}"
    tags: "{{ observability_tags }}"
    only_own: true
