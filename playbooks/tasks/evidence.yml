---
# Runs those of the checks __asked that apply, for each of __services. Sets __evidence.
- name: Verify the services
  slipway.platform.evidence:
    kubeconfig: "{{ slipway.kubeconfig }}"
    namespace: "{{ slipway_namespace }}"
    store_namespace: "{{ slipway.namespaces.store }}"
    service: "{{ item.name }}"
    url: "{{ release_result.services[item.name].url | default('', true) }}"
    ca_file: "{{ ingress_result.ca_file }}"
    path: "{{ slipway_state_dir }}/evidence"
    checks: "{{ __asked | intersect(['readiness', 'network', 'admission', 'rollout'] + __secrets + __observability + __mesh) }}"
    break_command: "{{ __readiness.breakReadiness | default([]) }}"
    restore_command: "{{ __readiness.restoreReadiness | default([]) }}"
    observability: "{{ __monitored }}"
    aws_profile: "{{ slipway.aws.profile }}"
    calls: "{{ __slipway_score.services[item.name].dependencies }}"
    guarded: "{{ __slipway_score.services[item.name].login is not none }}"
  vars:
    # For copies of the sample service whose score.yaml does not have these commands yet.
    __commands:
      hello:
        breakReadiness: [/usr/bin/python3.11, -m, hello, break-readiness]
        restoreReadiness: [/usr/bin/python3.11, -m, hello, restore-readiness]
    __monitored: "{{ observability_result | default({}) }}"
    # A service without bindings has no secret to compare.
    __secrets: "{{ ['secrets'] if slipway.bindings | selectattr('service', '==', item.name) | list else [] }}"
    __observability: "{{ ['observability'] if __monitored.url | default('') or __monitored.keys() | intersect(['stack', 'cloudwatch']) else [] }}"
    __mesh: "{{ ['mesh'] if slipway.mesh.strict else [] }}"
    __readiness: "{{ __slipway_score.services[item.name].verify or __commands[item.name] | default({}) }}"
  loop: "{{ __services }}"
  loop_control:
    label: "{{ item.name }}"
  register: __evidence
