---
# Settings that dev and stage share. Both link to this file as group_vars/nonprod.yml and have their own settings in all.yml beside it.
# Set each variable in only one of the two files: this file overrides the other.

# The AWS account of both environments. With credentials of another account, a run stops before it changes anything.
aws_account_id: "111122223333"
aws_region: eu-central-1
aws_profile: "" # a profile of your AWS configuration; empty: the credentials of the environment or of this machine
aws_tags: {team: platform, cost-center: hello}

cluster_provider: eks
registry_provider: ecr
postgres_provider: rds
redis_provider: local # a pod: caches may be lost
secrets_provider: aws
ingress_provider: aws

# The shared cluster: $73 a month for its control plane, plus the nodes that Auto Mode starts for the pods. With "{{ slipway_environment }}" here, each
# environment gets its own cluster and network, at the same price again plus another NAT gateway. Shared resources have this name in the tag
# slipway:environment. Resources of one environment in the shared cluster have the environment as a suffix, such as the namespace postgres-dev.
aws_cluster_environment: nonprod
eks_name: "slipway-{{ aws_cluster_environment }}"
eks_cidr: 10.20.0.0/16
eks_zones: [eu-central-1a, eu-central-1b, eu-central-1c]
# Subnets without outgoing access, for the database of each environment. Pods only reach the database of their own environment. Add new names at the end.
eks_isolated_subnets: [dev, stage]
# A single NAT gateway, about $38 a month and $0.05 for each GB. If its zone fails, nodes have no outgoing access until it is back. Production has one per zone.
eks_nat: single
# Networks that may reach the Kubernetes API, in addition to the VPC. The first run needs the public address of this machine, such as [203.0.113.7/32].
eks_endpoint_public_cidrs: []
# The identity that runs a playbook becomes an administrator, too. A run by another identity removes it again unless it is listed here.
eks_access:
  - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-admins", role: admin}
  # - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-deliver-dev", role: admin} # see inventories/iam
  # - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-deliver-stage", role: admin}
  - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-developers", role: developer, namespaces: [hello-dev]} # stage may hold a clone of prod
eks_log_retention_days: 30

# The registry is shared by the account: stage gets the images that dev built, and production copies them from here.
aws_registry_environment: nonprod
registry_builds_kept: 300
registry_cleanup: true
# The account of production. It copies images from here.
registry_pull_accounts: ["444455556666"]
# IAM roles of people who approve promotions to production. Approvals are attached to the images here, before production has them.
registry_approvers: []

# Backups go to a bucket of this account in another region (docs/operate/backups.md).
slipway_backups:
  store: {bucket: "slipway-{{ aws_account_id }}-{{ slipway_environment }}-backups", region: eu-west-1}
  recipients: [] # fill in: the public keys of people, such as [inventories/keys/ada.age.pub]
  keep: 7d
  objectives: {rpo: 10m, rto: 1h} # the log of RDS is up to 5 minutes behind

# Metrics, logs, traces, alarms and dashboards in CloudWatch (docs/operate/monitoring.md). The cluster has one agent and one set of log groups.
observability_profile: minimal
observability_logs_retention: 7d
observability_receivers: [] # fill in: who gets the alarms, such as [{name: team, type: email, to: team@example.org}]

# sleep.yml may stop the services and databases (docs/operate/costs.md). With hours, the pipeline's schedule does that each night.
slipway_sleep:
  allowed: true
  # awake: {days: [mon-fri], from: "07:00", to: "19:00", zone: Europe/Berlin}

ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname }}"
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/{{ slipway_environment }}"
