---
# Sets __slipway_deployed: the services that stay at their running version, instead of being built from the checkout.
# `slipway.kept` has their images. preflight/site.yml may turn this off with __keeps_promoted.
# vars.yml sets __scope.
- name: Find the promoted services that stay at their version
  slipway.platform.deployed_info:
    store: "{{ slipway.store }}"
    scope: "{{ __scope }}"
    services: "{{ slipway_services }}"
  register: __slipway_deployed
  when: __keeps_promoted | default(true)
