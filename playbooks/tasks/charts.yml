---
# Calls the role charts. The caller may set __slipway_charts_only to install only some charts, ahead of the others.
- name: Ensure the charts
  ansible.builtin.include_role:
    name: slipway.platform.charts
    apply: {tags: charts}
  vars:
    charts_kubeconfig: "{{ slipway.kubeconfig }}"
    charts_wanted: "{{ slipway.charts }}"
    charts_only: "{{ __slipway_charts_only | default([]) }}"
    charts_namespace: "{{ slipway.namespaces.charts }}"
    charts_client_namespaces: "{{ slipway.charts_clients }}"
  tags: charts

- name: Ensure that Flux pulls the GitOps repository
  slipway.platform.flux_sync:
    kubeconfig: "{{ slipway.kubeconfig }}"
    tree: "{{ slipway.tree }}"
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
  when: slipway.conditions.installs_flux and __slipway_charts_only is not defined
  tags: charts
