---
molecule_needs: [registry, kind, ingress]

release_kubeconfig: "{{ kind_result.kubeconfig }}"
release_environment: "{{ slipway_environment }}"
release_namespace: release
release_services:
  - {name: echo, source: molecule/release/files/echo, replicas: 2}
release_images:
  echo: "{{ ingress_result.image }}"
release_zone_spread: required
release_shared_storage_class: "{{ kind_result.shared_storage_class }}"
release_project_dir: "{{ slipway_project_dir }}"
release_pull_secret_file: "{{ registry_result.pull_secret_file }}"
