---
- name: Render the manifests
  slipway.platform.score_render:
    services: "{{ release_services }}"
    project_dir: "{{ release_project_dir }}"
    environment: "{{ release_environment }}"
    namespace: "{{ release_namespace }}"
    images: "{{ release_images }}"
    imported: "{{ release_imported }}"
    released: "{{ release_earlier or omit }}"
    existing:
      kubeconfig: "{{ release_kubeconfig | default(omit, true) }}"
      tree: "{{ [release_tree.path, release_environment] | path_join if release_tree.path | default('') else omit }}"
    stand_ins: "{{ release_stand_ins }}"
    resources: "{{ release_resources }}"
    bindings: "{{ release_bindings }}"
    secrets: "{{ release_secrets }}"
    gateway: "{{ release_gateway | default(omit, true) }}"
    telemetry: "{{ release_telemetry | default(omit, true) }}"
    mesh: "{{ release_mesh | default(omit, true) }}"
    patches: "{{ release_patches }}"
    settings: "{{ __release_settings | combine(release_settings) }}"
  register: __release_rendered
  when: release_definitions | length == 0

- name: Check that the images and services may be released
  slipway.platform.serving_admit:
    store: "{{ release_store | default(omit, true) }}"
    scope: "{{ release_scope }}"
    services: "{{ release_services }}"
    definitions: "{{ release_definitions or __release_rendered.definitions }}"
    imported: "{{ release_imported }}"
    admission: "{{ release_admission | default(omit, true) }}"
  when: release_scope | length > 0

- name: Release the services
  ansible.builtin.include_tasks: "{{ __release_step }}"
  loop: "{{ __release_steps | slipway.platform.steps }}"
  loop_control: {loop_var: __release_step}
  vars:
    __release_steps:
      - point.yml: "{{ release_backups | length > 0 and release_tree | length == 0 and __release_rendered.definitions is defined }}"
      - leave.yml: "{{ release_scope | length > 0 and (release_tree | length == 0 or release_scope.pulls | default(false)) and not ansible_check_mode }}"
      - "{{ 'tree' if release_tree | length > 0 else 'rollout' if __release_rendered.strategies or release_only else 'cluster' }}.yml"
      - deployed.yml: "{{ release_signer | length > 0 and release_tree | length == 0 and not ansible_check_mode }}"

- name: Return the role's result
  ansible.builtin.set_fact:
    release_result:
      namespace: "{{ release_namespace }}"
      revision: "{{ __release.revision | default(0) }}"
      services: "{{ __release_rendered.services | default({}) }}"
      backups: "{{ __release_rendered.volumes | default([]) | map('combine', {'kind': 'volume'}) }}"
      rollout: "{{ {'next_time': __release.next_time, 'lines': __release.lines} if __release.waits | default(false) else {} }}"
