---
# For an embedded cluster with guests: further environments that run in it, such as local-stage.
- name: Stop if a host name leads to another environment
  ansible.builtin.fail:
    msg: "{{ slipway.guests.unreachable }}"
  when: guests_result is defined and slipway.guests.unreachable | length > 0
