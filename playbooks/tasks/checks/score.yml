---
# Sets __slipway_score: the services, and the resources that they ask for. The play may set __applies_score.
# vars.yml sets __refuses_questions, and checks/gateway.yml sets __own_gateway.
- name: Check the score.yaml of every service
  slipway.platform.score_info:
    services: "{{ slipway.services }}"
    project_dir: "{{ slipway_project_dir }}"
    namespace: "{{ slipway_namespace }}"
    domain: "{{ slipway.domain }}"
    openshift: "{{ slipway.domain_from }}"
    login_secret: "{{ slipway.login_secret }}"
    resources: "{{ slipway_resources | default([]) }}"
    released: "{{ release_result.services | default({}) }}"
    gateway: "{{ __own_gateway.found | default(omit) }}"
    gateway_provider: "{{ ingress_provider | default(omit) }}"
    reserved: "{{ slipway.reserved }}"
    policy: "{{ lookup('slipway.platform.promotion', 'questions') if __refuses_questions else omit }}"
    origins: "{{ slipway.origins }}"
    restoring: "{{ rollback | default(false) | bool }}"
    warn: "{{ __applies_score | default(false) }}"
  register: __slipway_score
