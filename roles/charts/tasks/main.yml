---
- name: Read the list of installed charts
  kubernetes.core.k8s_info:
    kubeconfig: "{{ charts_kubeconfig }}"
    kind: ConfigMap
    namespace: "{{ charts_namespace }}"
    name: charts
  register: __charts_list
  when: not ansible_check_mode or charts_kubeconfig is file

# __charts_named has the wanted charts, and __charts_known those of the list above, each as namespace/name.
- name: Ensure the charts
  ansible.builtin.include_tasks: present.yml
  when: (__charts_named + __charts_known) | length > 0

# `charts`: those that the role installs. `found`: wanted ones whose program somebody else has installed.
# `kept`: those that are no longer wanted, but that a release still calls.
- name: Return the role's result
  ansible.builtin.set_fact:
    charts_result:
      namespace: "{{ charts_namespace }}"
      charts: "{{ __charts_asked }}"
      found: "{{ __charts_found }}"
      kept: "{{ __charts_kept }}"
