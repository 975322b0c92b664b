---
- name: Ensure the logins in Vault
  slipway.platform.vault_secrets:
    kubeconfig: "{{ slipway.kubeconfig }}"
    vault: "{{ slipway.secret_store.vault }}"
    default_path: "{{ slipway.secret_store.prefix }}"
    store_namespace: "{{ slipway.namespaces.store }}"
    set: ""
  when: secrets_provider == 'vault'
