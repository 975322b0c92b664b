---
# Fails the run if a service answers badly (__answers, from vars/site.yml). This comes last, because the release stays:
# no earlier version has answered better. Promoted services that this run left as they were (slipway.kept) don't
# count, or a broken prod could not be provisioned for its repair.
- name: End the run, since a service fails
  ansible.builtin.fail:
    msg: "{{ slipway_environment }} is released, but {{ __failing | join(', ') }} fails; see the cause above"
  vars:
    __failing: >-
      {{ __answers | selectattr('verdict', 'eq', 'bad') | map(attribute='service')
      | reject('in', slipway.kept.images) | unique }}
  when: not slipway.kept.all and __failing | length > 0
