---
- name: Show the connections that network policies would refuse
  ansible.builtin.debug:
    msg: "{{ __kind_cluster.refused }}"
  vars: {__slipway_heading: The connections that network policies would refuse}
