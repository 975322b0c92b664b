---
# __eks_entries has those of eks_access, and one that makes the caller an administrator. `purge` deletes all others,
# except those that EKS has created.
- name: Ensure the access entries
  slipway.platform.eks_access_entry:
    cluster: "{{ eks_name }}"
    entries: "{{ __eks_entries }}"
    purge: true
    tags: "{{ __eks_tags }}"
    kubeconfig: "{{ eks_kubeconfig }}"

- name: Ensure the OIDC identity provider
  slipway.platform.eks_identity_provider:
    cluster: "{{ eks_name }}"
    state: "{{ 'present' if eks_oidc else 'absent' }}"
    name: "{{ eks_oidc.name | default(omit) }}"
    issuer_url: "{{ eks_oidc.issuer_url | default(omit) }}"
    client_id: "{{ eks_oidc.client_id | default(omit) }}"
    username_claim: "{{ eks_oidc.username_claim | default(omit) }}"
    username_prefix: "{{ __eks_oidc_prefix if eks_oidc else omit }}"
    groups_claim: "{{ eks_oidc.groups_claim | default('groups') if eks_oidc else omit }}"
    groups_prefix: "{{ __eks_oidc_prefix if eks_oidc else omit }}"
    required_claims: "{{ eks_oidc.required_claims | default(omit) }}"
    replace: "{{ eks_oidc.replace | default(false) }}"
    tags: "{{ __eks_tags }}"
    timeout: "{{ eks_timeout }}"

- name: Apply the permissions of people
  slipway.platform.cluster_access:
    kubeconfig: "{{ eks_kubeconfig }}"
    login: "{{ __eks_login if eks_oidc.issuer_url is defined and eks_oidc.client_id is defined else omit }}"
    prefix: "{{ __eks_oidc_prefix }}"
    access: "{{ eks_oidc.access | default([]) }}"
    namespaces: "{{ eks_access | selectattr('role', 'eq', 'developer') | map(attribute='namespaces', default=[]) | flatten }}"
