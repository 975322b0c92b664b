---
# If the chart fails next, a run without the option must know what to undo.
- name: Save the owner of the DNS records
  ansible.builtin.include_tasks:
    file: save_results.yml
    apply: {tags: ingress}
  vars:
    slipway_results: [ingress_result]
  tags: ingress
