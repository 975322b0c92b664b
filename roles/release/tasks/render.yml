---
# If release_definitions is set, it has the manifests of a running release, which go to the GitOps repository instead.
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
    restoring: "{{ release_restoring }}"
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
