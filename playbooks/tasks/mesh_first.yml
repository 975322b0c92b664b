---
# A pod that ran before Istio would lose its connections when it joins.
- name: Ensure Istio before the gateway joins the mesh
  ansible.builtin.include_tasks: charts.yml
  vars:
    __slipway_charts_only: "{{ slipway.mesh.first }}"
  tags: charts
