---
# Removes a guest, an environment such as local-stage that runs in the cluster of another one. The cluster stays.
- name: Remove the charts
  ansible.builtin.include_role:
    name: slipway.platform.charts
    apply: {tags: charts}
  vars:
    charts_kubeconfig: "{{ slipway.kubeconfig }}"
    charts_namespace: "{{ slipway.namespaces.charts }}"
    charts_wanted: []
  when: slipway.charts | length > 0

- name: Remove the namespaces
  slipway.platform.k8s_absent:
    kubeconfig: "{{ slipway.kubeconfig }}"
    namespaces: "{{ lookup('slipway.platform.teardown').namespaces }}"
  register: __teardown_inside
  failed_when: __teardown_inside is failed or not __teardown_inside.reached
  vars: {__slipway_deletes: true}

- name: Remove the environment's results from the cluster
  slipway.platform.results:
    directory: "{{ slipway_state_dir }}/results"
    values: {}
    state_backend: "{{ slipway.state_backend }}"
    state: absent
  vars: {__slipway_deletes: true}
