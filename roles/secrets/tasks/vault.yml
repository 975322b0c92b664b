---
- name: Ensure the secrets in Vault and their copies for the services
  slipway.platform.vault_secrets:
    kubeconfig: "{{ secrets_kubeconfig }}"
    vault: "{{ secrets_vault }}"
    default_path: "{{ secrets_prefix }}"
    former: "{{ secrets_former }}"
    set: services
    store_namespace: "{{ secrets_store_namespace }}"
    secrets: "{{ __secrets_wanted }}"
    deliveries: "{{ __secrets_own_deliveries + __secrets_binding_deliveries }}"
  register: __secrets_store
