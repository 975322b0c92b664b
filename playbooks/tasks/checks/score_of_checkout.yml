---
# Sets __slipway_score from the checkout alone, for playbooks that release nothing.
# checks/score.yml also takes the promoted services, the domain and the gateway into account.
- name: Read the score.yaml of every service
  slipway.platform.score_info:
    services: "{{ slipway_services }}"
    project_dir: "{{ slipway_project_dir }}"
    namespace: "{{ slipway_namespace }}"
    resources: "{{ slipway_resources | default([]) }}"
    released: "{{ release_result.services | default({}) }}"
    warn: false
  register: __slipway_score
