---
# The role also has work if an earlier run installed charts that the inventory does not name any more.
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
  when: slipway_charts is defined or (slipway.charts + (charts_result | default({})).charts | default([])) | length > 0 or 'charts' in slipway.run.keeping
  tags: charts

- name: Ensure that Flux pulls the tree
  slipway.platform.flux_sync:
    kubeconfig: "{{ slipway.kubeconfig }}"
    tree: "{{ slipway.tree }}"
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
  when: slipway_tree is defined and slipway.installs_flux
  tags: charts
