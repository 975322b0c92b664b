---
- name: Find the promoted services that this run keeps
  slipway.platform.serving_info:
    store: "{{ slipway.store }}"
    scope: "{{ __slipway_scope }}"
    services: "{{ slipway_services }}"
  register: __slipway_serving
  when: __keeps_promoted | default(true)
