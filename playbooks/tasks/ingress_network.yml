---
# As a fact, since the role's own inputs would otherwise ask for themselves.
- name: Note the inventory's values for a load balancer in front of a cluster that tells none
  ansible.builtin.set_fact:
    __slipway_alb:
      cidrs: "{{ ingress_cidrs | default([]) }}"
      tags_allowed: "{{ ingress_tags_allowed | default(false) }}"
  tags: ingress
