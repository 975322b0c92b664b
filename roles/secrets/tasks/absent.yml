---
- name: Remove the AWS resources
  when: secrets_provider == 'aws'
  block:
    - name: Check the settings for AWS
      ansible.builtin.assert:
        that: secrets_prefix | length > 0 and secrets_cluster | length > 0
        fail_msg: "secrets_provider is aws: set secrets_prefix and secrets_cluster to the values with which the secrets were created"
        quiet: true

    - name: Remove the operator's access to the secrets
      slipway.platform.eks_pod_identity_association:
        cluster: "{{ secrets_cluster }}"
        associations:
          - {namespace: "{{ secrets_operator_namespace }}", service_account: "{{ __secrets_operator }}"}
        state: absent
        tags: &tags "{{ secrets_tags }}"
        only_own: true
      vars: {__slipway_deletes: true}

    - name: Remove the IAM role
      slipway.platform.iam_role:
        roles: [{name: "{{ __secrets_role }}"}]
        state: absent
        tags: *tags
        only_own: true
      vars: {__slipway_deletes: true}

    - name: Delete the secrets
      slipway.platform.secretsmanager_secret:
        secrets: "{{ __secrets_names_in_aws }}"
        state: absent
        recovery_days: "{{ secrets_recovery_days }}"
        tags: *tags
        only_own: true
      vars: {__slipway_deletes: true}

# For a store such as Vault. `deleted` can be undone there; `absent` deletes all versions for good.
- name: Delete the secrets on their server
  slipway.platform.secret_mirror:
    kubeconfig: "{{ secrets_kubeconfig }}"
    provider: "{{ secrets_provider }}"
    settings: "{{ __secrets_settings }}"
    default_path: "{{ secrets_prefix }}"
    state: "{{ 'absent' if secrets_recovery_days | int == 0 else 'deleted' }}"
  when: __secrets_mirrored
  vars: {__slipway_deletes: true}
