---
# Settings specific to this environment. Each service is described in its score.yaml.
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: prod
slipway_namespace: hello
# A service's host name is <name>.<slipway_domain>, unless its entry sets host.
slipway_domain: example.com

slipway_services:
  - name: hello
    source: examples/hello
    replicas: 3
  - name: herald
    source: examples/herald
    replicas: 3
    autoscaling: {max: 6}

# Secret names only. Each value is generated once and stored in Secrets Manager.
slipway_secrets: []

# This environment's AWS account. Credentials for any other account stop the run before it changes anything.
aws_account_id: "444455556666"
aws_region: eu-central-1
aws_profile: "" # an AWS profile; if empty, credentials come from environment variables or this machine
aws_tags: {team: platform, cost-center: hello}

cluster_provider: eks
registry_provider: ecr
registry_cleanup: true
postgres_provider: rds
redis_provider: local # runs in a pod, so cached data can be lost
secrets_provider: aws
ingress_provider: aws

# The cluster costs $73 a month for the control plane, plus the nodes that Auto Mode starts.
eks_name: slipway-prod
eks_cidr: 10.30.0.0/16
eks_zones: [eu-central-1a, eu-central-1b, eu-central-1c]
# One NAT gateway per zone, so that a zone failure doesn't affect the others. Each costs about $38 a month plus $0.05
# per GB.
eks_nat: one_per_zone
# Networks that can reach the Kubernetes API, in addition to the VPC. For the first run, add this machine's public
# address, such as [203.0.113.7/32].
eks_endpoint_public_cidrs: []
# The identity that runs a playbook also becomes an administrator.
eks_access:
  - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-admins", role: admin}
  # - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-deliver-prod", role: admin} # see inventories/iam
  - {principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/slipway-readers", role: reader}
eks_log_retention_days: 365
# Single sign-on for cluster access (docs/operate/access.md).
# slipway_login: {issuer_url: "https://login.example.org", client_id: kubernetes, access: [{group: platform, role: admin}]} # fill in

# Promotions copy images from the registry of dev and stage (inventories/nonprod.yml), which allows this account to read them.
promotion_from: 111122223333.dkr.ecr.eu-central-1.amazonaws.com
# The key that signs promotion, scan and drill records (docs/deliver/pipelines.md).
# promotion_signer: {name: prod, kms_key: alias/slipway-prod, kms_region: "{{ aws_region }}"} # fill in: create this key, and those in policy.yml

# A standby database in another zone takes over within a minute or two, and doubles the price.
postgres_instance_class: db.m7g.large
postgres_multi_az: true
postgres_storage_gib: 100
postgres_max_storage_gib: 500
postgres_backup_days: 35
postgres_deletion_protection: true
postgres_maintenance_window: sun:02:00-sun:03:00
postgres_backup_window: 00:30-01:30
postgres_log_retention_days: 365

# Backups go to another account and region, where nobody can delete them for 14 days (docs/operate/backups.md).
slipway_backups:
  store:
    bucket: "slipway-{{ aws_account_id }}-prod-backups"
    region: eu-west-1
    account: "777788889999" # fill in: the account that stores the backups
    profile: backups # fill in: your profile for that account; only the run that creates the bucket needs it
    lock: 14d
  recipients: [] # fill in: the public keys of at least two people, such as [inventories/keys/ada.age.pub, inventories/keys/bob.age.pub]
  keep: 35d
  objectives: {rpo: 10m, rto: 1h} # the RDS log can lag by 5 minutes
  standby: {region: eu-west-1} # failover.yml rebuilds prod in this region
  registry: # gets a copy of each released image
    host: 777788889999.dkr.ecr.eu-west-1.amazonaws.com/backups # fill in: the same account
    profile: backups # fill in: the same profile; only the run that saves a service's first image needs it

# Metrics, logs, traces, alarms and dashboards in CloudWatch (docs/operate/monitoring.md).
observability_profile: minimal
observability_logs_retention: 30d
observability_receivers: [] # fill in: who gets the alarms, such as [{name: on-call, type: email, to: on-call@example.org}]

# The hosted zone for slipway_domain. The domain's owner must delegate it once.
# The load balancer costs about $20 a month.
ingress_aws: {zone: example.com}

ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname }}"
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/{{ slipway_environment }}"
