---
- name: Refuse routes that AWS's load balancer can't take
  ansible.builtin.fail:
    msg: "{{ slipway.balancer_mistakes | join('; ') }}"
  when: slipway.balancer_mistakes | length > 0
