---
- name: Find the promoted services that this run keeps
  slipway.platform.deployed_info:
    store: "{{ slipway.store }}"
    scope: "{{ __slipway_scope }}"
    services: "{{ slipway_services }}"
  register: __slipway_deployed
  when: __keeps_promoted | default(true)
