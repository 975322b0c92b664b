---
# For the end of provisioning, whose roles the caller names in __applied_roles.
# The plan of a promotion shows how its settings differ from these.
- name: Record the applied settings
  slipway.platform.promotion_settings:
    store: "{{ slipway.store }}"
    settings: "{{ lookup('slipway.platform.infrastructure', roles=__applied_roles) }}"
    author: "{{ __plan.plan.requester | default(requester) | default(__user_name) }}"
  when: not ansible_check_mode

- name: Record that provisioning is complete
  slipway.platform.provisioned:
    store: "{{ slipway.store }}"
    inputs: "{{ lookup('slipway.platform.infrastructure', 'digest') }}"
    state: complete
  when: "'all' in ansible_run_tags and ansible_skip_tags is subset(['image', 'release'])"
