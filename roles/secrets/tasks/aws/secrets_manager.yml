---
- name: Read the AWS account
  slipway.platform.aws_account_info:
  register: __secrets_account

- name: Ensure the secrets in Secrets Manager
  slipway.platform.secretsmanager_secret:
    secrets: "{{ __secrets_in_aws }}"
    referenced: "{{ __secrets_referenced }}"
    tags: "{{ secrets_tags }}"
    only_own: true
  register: __secrets_manager

- name: Ensure the IAM role that reads these secrets
  slipway.platform.iam_role:
    roles: "{{ __secrets_roles }}"
    tags: "{{ secrets_tags }}"
    only_own: true
  register: __secrets_iam

- name: Assign the IAM role to the operator
  slipway.platform.eks_pod_identity_association:
    cluster: "{{ secrets_cluster }}"
    associations:
      - namespace: "{{ secrets_operator_namespace }}"
        service_account: "{{ __secrets_operator }}"
        role_arn: "{{ __secrets_iam.roles[__secrets_role].arn }}"
    tags: "{{ secrets_tags }}"
    only_own: true
