---
# Settings shared by dev and stage. Each links to this file as group_vars/nonprod.yml, and keeps its own settings in
# all.yml. Set each variable in only one of the two files, because this one overrides all.yml.

# The AWS account for both environments. Credentials for any other account stop the run before it changes anything.
aws_account_id: "111122223333"
aws_region: eu-central-1
aws_profile: "" # an AWS profile; if empty, credentials come from environment variables or this machine
aws_tags: {team: platform, cost-center: hello}

cluster_provider: eks
registry_provider: ecr
postgres_provider: rds
redis_provider: local # runs in a pod, so cached data can be lost
secrets_provider: aws
ingress_provider: aws

# The shared cluster costs $73 a month for the control plane, plus the nodes that Auto Mode starts. To give each
# environment its own cluster and network, use "{{ slipway_environment }}". That costs the same again, plus another NAT
# gateway. Shared resources carry this name in their slipway:environment tag. Other resources in the cluster have their
# environment as a suffix, such as the namespace postgres-dev.
aws_cluster_environment: nonprod
eks_name: "slipway-{{ aws_cluster_environment }}"
eks_cidr: 10.20.0.0/16
eks_zones: [eu-central-1a, eu-central-1b, eu-central-1c]
# Database subnets with no outbound access. Pods reach only their own environment's database. Add new names at the end.
eks_isolated_subnets: [dev, stage]
# A single NAT gateway costs about $38 a month plus $0.05 per GB. While its zone is down, nodes have no outbound access.
# Production has one per zone.
eks_nat: single
# Networks that can reach the Kubernetes API, in addition to the VPC. For the first run, add this machine's public
# address, such as [203.0.113.7/32].
eks_endpoint_public_cidrs: []
# The identity that runs a playbook also becomes an administrator. Unless it is listed here, it loses that access on the
# next run by another identity.
eks_access:
  - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-admins", role: admin}
  # - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-deliver-dev", role: admin} # see inventories/iam
  # - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-deliver-stage", role: admin}
  - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-developers", role: developer, namespaces: [hello-dev]} # stage may hold a clone of prod
eks_log_retention_days: 30

# Dev and stage share the account's registry: stage uses the images built for dev, and production copies them from here.
aws_registry_environment: nonprod
registry_builds_kept: 300
registry_cleanup: true
# The production account, which copies images from here.
registry_pull_accounts: ["444455556666"]
# IAM roles of the production approvers. Approvals are attached to the images here, before production copies them.
registry_approvers: []

# Backups go to a bucket in this account, in another region (docs/operate/backups.md).
slipway_backups:
  store: {bucket: "slipway-{{ aws_account_id }}-{{ slipway_environment }}-backups", region: eu-west-1}
  recipients: [] # fill in: your team's public keys, such as [inventories/keys/ada.age.pub]
  keep: 7d
  objectives: {rpo: 10m, rto: 1h} # the RDS log can lag by 5 minutes

# Metrics, logs, traces, alarms and dashboards in CloudWatch (docs/operate/monitoring.md). The cluster has one agent and one set of log groups.
observability_profile: minimal
observability_logs_retention: 7d
observability_receivers: [] # fill in: who gets the alarms, such as [{name: team, type: email, to: team@example.org}]

# Allow `sleep` to stop the services and databases (docs/operate/costs.md). If you set awake hours, the scheduled
# pipeline stops them each night.
slipway_sleep:
  allowed: true
  # awake: {days: [mon-fri], from: "07:00", to: "19:00", zone: Europe/Berlin}

ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname }}"
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/{{ slipway_environment }}"
