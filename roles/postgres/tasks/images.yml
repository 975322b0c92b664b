---
- name: Choose the version of the server
  slipway.platform.postgres_version_info:
    kubeconfig: "{{ postgres_kubeconfig }}"
    namespace: "{{ postgres_namespace }}"
    version: "{{ postgres_version }}"
    upgrades: "{{ postgres_upgrades }}"
  register: __postgres_version

- name: Compile the exporter
  slipway.platform.go_program:
    source: "{{ role_path }}/files/exporter"
    programs: "{{ __postgres_exporter_programs }}"
    symbols: "{{ __postgres_exporter_symbols }}"
  register: __postgres_compiled

- name: Build the PostgreSQL images
  slipway.platform.debian_image:
    images: "{{ __postgres_images + __postgres_exporter_images }}"
    generation: "{{ postgres_image_generation }}"
    registry: "{{ __postgres_push }}"
  register: __postgres_image
