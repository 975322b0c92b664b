---
- name: Read the operator's role with amazon.aws
  amazon.aws.iam_role_info:
    name: slipway-molecule-external-secrets
  register: __witness_role

- name: Read its policies with amazon.aws
  amazon.aws.iam_policy_info:
    iam_type: role
    iam_name: slipway-molecule-external-secrets
  register: __witness_policies

- name: Check that amazon.aws sees a role that only reads these secrets
  ansible.builtin.assert:
    that:
      - __role.assume_role_policy_document.Statement | map(attribute='Principal') == [dict(Service='pods.eks.amazonaws.com')]
      - __role.managed_policies == []
      - __allowed | map(attribute='Action') | flatten == ['secretsmanager:GetSecretValue']
      - __allowed | map(attribute='Resource') | flatten == [__arn]
    quiet: true
  vars:
    __role: "{{ __witness_role.iam_roles | first }}"
    __allowed: "{{ __witness_policies.policies | map(attribute='policy_document.Statement') | flatten }}"
    __arn: "arn:aws:secretsmanager:{{ molecule_region }}:{{ aws_account_id }}:secret:slipway/molecule/*"
