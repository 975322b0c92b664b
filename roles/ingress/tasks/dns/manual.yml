---
- name: Show the DNS records to create
  ansible.builtin.debug:
    msg: "{{ lookup('slipway.platform.template', 'manual_records.yml.j2') | from_yaml }}"
  vars: {__slipway_heading: "DNS records to create, unless they exist"}
