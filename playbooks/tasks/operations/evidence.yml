---
# The caller sets __asked (names of checks) and __services. Runs the checks that apply to each, and sets __evidence.
- name: Verify the services
  slipway.platform.evidence:
  module_defaults:
    slipway.platform.evidence: "{{ lookup('slipway.platform.promotion', 'checks', services=__names, checks=__asked) }}"
  vars:
    __names: "{{ __services | map(attribute='name') }}"
  register: __evidence
