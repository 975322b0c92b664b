---
secrets_provider: local
secrets_state: present
secrets_recovery_days: 30
secrets_wanted: []
secrets_deliveries: []
secrets_store_namespace: slipway-secrets
secrets_waiting_dir: "{{ secrets_kubeconfig | dirname }}/secrets"

# For Vault.
secrets_vault: {}
secrets_former: {}

# For AWS Secrets Manager.
secrets_prefix: ""
secrets_cluster: ""
secrets_kms_key: ""
secrets_refresh_interval: 1m
secrets_tags: {}
secrets_timeout: 180
secrets_operator_namespace: external-secrets
secrets_operator_image: ghcr.io/external-secrets/external-secrets
secrets_operator_version: "{{ __secrets_module_version }}"
secrets_operator_digest: ""
secrets_operator_crd_dir: "{{ __secrets_cache }}/go/mod/github.com/external-secrets/external-secrets@{{ __secrets_module_version }}/config/crds/bases"
