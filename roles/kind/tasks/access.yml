---
- name: Apply the permissions of people
  slipway.platform.cluster_access:
    kubeconfig: "{{ kind_kubeconfig }}"
    login: "{{ __kind_login or omit }}"
    prefix: "{{ kind_oidc.prefix | default(omit) }}"
    access: "{{ kind_oidc.access | default([]) }}"
  register: __kind_access
