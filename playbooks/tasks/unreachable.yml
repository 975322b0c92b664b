---
- name: Stop if a host name leads to another environment
  ansible.builtin.fail:
    msg: "{{ slipway.guests.unreachable }}"
