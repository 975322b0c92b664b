---
# For the end of provisioning, whose roles the caller names in __applied_roles.
# The plan of a promotion shows how its settings differ from these.
- name: Record the applied settings
  slipway.platform.promotion_settings:
    store: "{{ slipway.store }}"
    settings: "{{ lookup('slipway.platform.infrastructure', roles=__applied_roles) }}"
    author: "{{ __plan.plan.requester | default(requester) | default(__slipway_user) }}"
  when: not ansible_check_mode
