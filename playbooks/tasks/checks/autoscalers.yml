---
# Checks that the services' autoscalers can work. checks/score.yml sets __slipway_score.

# Check mode has installed no metrics-server, so its answer would be wrong. A cluster that pulls its state gets its autoscalers after the run,
# and only the embedded one is sure to be within reach.
- name: Check that autoscalers get metrics
  slipway.platform.autoscaler_info:
    kubeconfig: "{{ slipway.kubeconfig }}"
    namespace: "{{ slipway_namespace }}"
    services: "{{ __slipway_score.services if slipway.gitops else {} }}"
    cluster_provider: "{{ cluster_provider }}"
    profile: "{{ slipway.observability_profile }}"
  when: not ansible_check_mode and not slipway_offline | default(false) and (cluster_provider == 'kind' or not slipway.gitops)
