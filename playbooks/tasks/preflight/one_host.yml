---
# An inventory may list the team's servers, too. Each of them would create the environment again, so only one goes on.
# No host goes on in a play that sets __left_out (vars/site.yml). certificates.yml sets __lists_certificates.
- name: Leave each environment to one host
  ansible.builtin.meta: end_host
  when: >-
    __left_out | default(false)
    or not lookup('slipway.platform.is_primary_host', lists_certificates=__lists_certificates | default(false))
