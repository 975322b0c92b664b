---
# An environment in a company's account, which has its network, certificate, DNS and IAM rules already.
# docs/environments/company.md explains each part. Try it without an account: make rehearse ENV=company
# yaml-language-server: $schema=../../../docs/inventory.schema.json
slipway_environment: company
slipway_namespace: shop-company
slipway_domain: apps.example.org

aws_account_id: "444455556666"
aws_region: eu-central-1
aws_tags: {team: shop, cost-center: "4711"}
aws_permissions_boundary: arn:aws:iam::444455556666:policy/company/workloads

cluster_provider: eks
registry_provider: ecr
registry_cleanup: true
postgres_provider: rds
secrets_provider: aws
ingress_provider: aws

# Slipway creates the cluster in the company's network. For a cluster that exists, add eks_cluster: existing.
eks_name: slipway-company
eks_version: "1.36"
eks_zones: [eu-central-1a, eu-central-1b]
eks_vpc:
  id: vpc-0123456789abcdef0
  private_subnets: [subnet-0123456789abcdea1, subnet-0123456789abcdea2]
  public_subnets: [subnet-0123456789abcdeb1, subnet-0123456789abcdeb2]
  database_subnets: [subnet-0123456789abcdec1, subnet-0123456789abcdec2]
eks_endpoint_private_cidrs: [10.8.0.0/16] # the company's VPN
eks_tag_nodes: true

# The company renews the certificate, and creates the DNS records that each run prints.
ingress_aws:
  certificates: ["arn:aws:acm:eu-central-1:444455556666:certificate/01234567-89ab-cdef-0123-456789abcdef"]
ingress_dns: {provider: manual}

slipway_services:
  - name: hello
    source: examples/hello
  - name: tally
    source: examples/tally
    aws_role: arn:aws:iam::444455556666:role/slipway-service-tally
    aws_secrets:
      API_TOKEN: {secret: shop/partners, key: tally}
slipway_secrets: []

slipway_patches:
  - target: {kind: Pod}
    merge:
      metadata: {labels: {example.org/team: shop}}
  - target: {service: tally, process: worker, kind: Pod}
    merge:
      spec:
        tolerations: [{key: example.org/batch, operator: Exists, effect: NoSchedule}]
  - target: {role: ingress, kind: LoadBalancerConfiguration}
    merge:
      spec:
        wafV2: {webACL: "arn:aws:wafv2:eu-central-1:444455556666:regional/webacl/company/01234567-89ab-cdef"}

postgres_readers: [{name: reports, service: hello}]
postgres_clients: [sg-0123456789abcdef0] # that of the reporting tool

slipway_backups:
  store: {bucket: slipway-444455556666-company-backups, region: eu-west-1}
  recipients: [] # fill in: the public keys of at least two people

observability_profile: minimal
observability_receivers: [{name: on-call, type: email, to: on-call@example.org}]

ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname }}"
slipway_state_dir: "{{ slipway_project_dir }}/.slipway/{{ slipway_environment }}"
