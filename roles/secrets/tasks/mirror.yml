---
# __secrets_settings is the variable secrets_<provider>, such as secrets_vault. local.yml explains the deliveries.
- name: Ensure the secrets on their server and their copies for the services
  slipway.platform.secret_mirror:
    kubeconfig: "{{ secrets_kubeconfig }}"
    provider: "{{ secrets_provider }}"
    settings: "{{ __secrets_settings }}"
    default_path: "{{ secrets_prefix }}"
    former: "{{ secrets_former }}"
    set: services
    store_namespace: "{{ secrets_store_namespace }}"
    secrets: "{{ __secrets_wanted }}"
    deliveries: "{{ __secrets_own_deliveries + __secrets_binding_deliveries }}"
  register: __secrets_store
