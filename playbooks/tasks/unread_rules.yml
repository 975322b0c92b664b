---
- name: Warn of rules that nothing evaluates
  slipway.platform.service_rules_info:
    services: "{{ __slipway_score.services }}"
  tags: observability
