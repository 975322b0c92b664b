---
# Checks that the services' alert rules and autoscalers can work. checks/score.yml sets __slipway_score.
- name: Name the rules that nothing evaluates
  slipway.platform.service_rules_info:
    services: "{{ __slipway_score.services }}"
  when: slipway.observability_profile == 'off'
  tags: observability

- name: Check the autoscalers
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/autoscalers.yml"
  tags: [charts, observability]
