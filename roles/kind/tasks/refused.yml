---
- name: Show the connections that network policies would refuse
  ansible.builtin.debug:
    msg: "{{ __kind_cluster.refused }}"
