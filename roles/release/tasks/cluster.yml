---
# `ask` has the module request each route before and after the release. `way_back` is a text for the error of a failed
# release, about the restore points from prepare.yml.
- name: Apply the release to the cluster
  slipway.platform.release:
    kubeconfig: "{{ release_kubeconfig }}"
    name: "{{ release_namespace }}"
    namespace: "{{ release_namespace }}"
    definitions: "{{ __release_rendered.definitions }}"
    secret_files: "{{ __release_secret_files if release_pull_secret_file else [] }}"
    timeout: "{{ release_timeout }}"
    force: "{{ release_force }}"
    author: "{{ release_author }}"
    migrate_again: "{{ release_migrate_again }}"
    migrate_command: "{{ release_migrate_command }}"
    psql: "{{ release_psql }}"
    ask: "{{ __release_ask }}"
    way_back: "{{ __release_saved.way_back | default('') }}"
  vars: {__slipway_doing: rolling out}
  register: __release
