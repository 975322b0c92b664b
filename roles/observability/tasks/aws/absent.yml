---
# With an empty set, this task and the next delete all alarms and dashboards whose names have the prefix.
- name: Remove the alarms
  slipway.platform.cloudwatch_alarm:
    prefix: "{{ __observability_aws_prefix }}"
    alarms: []
    tags: "{{ observability_tags }}"
    only_own: true
  vars: {__slipway_deletes: true}

- name: Remove the dashboards
  slipway.platform.cloudwatch_dashboard:
    prefix: "{{ __observability_aws_boards }}"
    dashboards: {}
    tags: "{{ observability_tags }}"
    only_own: true
  vars: {__slipway_deletes: true}

- name: Remove the topics
  slipway.platform.sns_topic:
    topics: [{name: "{{ __observability_aws_topics.page }}"}, {name: "{{ __observability_aws_topics.ticket }}"}]
    state: absent
    tags: "{{ observability_tags }}"
    only_own: true
  vars: {__slipway_deletes: true}

# Other environments on the same cluster may still need the add-on. Logs stay until their retention ends, or until the cluster is removed.
# __observability_aws_shared is true if the environment shares its cluster.
- name: Remove the EKS add-on
  slipway.platform.eks_addon:
    cluster: "{{ observability_cluster.name }}"
    addons: [{name: "{{ __observability_aws_addon }}"}]
    state: absent
    timeout: "{{ observability_timeout }}"
    tags: "{{ __observability_aws_tags }}"
    only_own: true
  when: not __observability_aws_shared
  vars: {__slipway_deletes: true}

- name: Remove the IAM role of the agent
  slipway.platform.iam_role:
    roles: [{name: "{{ __observability_aws_role }}"}]
    state: absent
    tags: "{{ __observability_aws_tags }}"
    only_own: true
  when: not __observability_aws_shared
  vars: {__slipway_deletes: true}
