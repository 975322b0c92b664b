---
- name: Show the promoted services, which are not built
  ansible.builtin.debug:
    msg: "{{ __slipway_serving.notes }}"
  tags: image
  vars:
    __slipway_heading: The promoted services, which are not built
