---
# An inventory may list the team's servers, too. Each of them would create the environment again.
# No host acts in a play that sets __left_out.
- name: Leave each environment to one host
  ansible.builtin.meta: end_host
  when: >-
    __left_out | default(false)
    or not lookup('slipway.platform.is_primary_host', lists_certificates=__lists_certificates | default(false))
