---
# A delivery is a copy of a secret in a service's namespace: of one in secrets_wanted (own), or of the login to a server
# (binding). Copies of this set that are no longer listed are deleted, unless a release needs them.
- name: Ensure the secrets and their copies for the services
  slipway.platform.secret_store:
    kubeconfig: "{{ secrets_kubeconfig }}"
    set: services
    store_namespace: "{{ secrets_store_namespace }}"
    secrets: "{{ __secrets_wanted }}"
    deliveries: "{{ __secrets_own_deliveries + __secrets_binding_deliveries }}"
  register: __secrets_store
