---
# The list is only advice, so it never fails a release or hides the status.
- name: Say that unused data is unknown
  ansible.builtin.debug:
    msg: "unused databases and volumes are unknown: {{ __slipway_unused.msg }}"
