---
# Calls the role charts. The caller may set __only_charts to install only some charts, ahead of the others.
- name: Ensure the charts
  ansible.builtin.include_role:
    name: slipway.platform.charts
    apply: {tags: charts}
  vars:
    charts_kubeconfig: "{{ slipway.kubeconfig }}"
    charts_wanted: "{{ slipway.charts }}"
    charts_only: "{{ __only_charts | default([]) }}"
    charts_namespace: "{{ slipway.namespaces.charts }}"
    charts_client_namespaces: "{{ slipway.charts_clients }}"
  tags: charts

- name: Ensure that Flux pulls the GitOps repository
  slipway.platform.flux_sync:
    kubeconfig: "{{ slipway.kubeconfig }}"
    gitops: "{{ slipway.gitops }}"
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
  when: slipway.conditions.installs_flux and __only_charts is not defined
  tags: charts
