---
- name: Choose the version of the client
  slipway.platform.postgres_version_info:
    version: "{{ postgres_version }}"
  register: __postgres_version

- name: Build the client image
  slipway.platform.debian_image:
    images: "{{ __postgres_client_images }}"
    generation: "{{ postgres_image_generation }}"
    registry: "{{ __postgres_push }}"
  register: __postgres_image

- name: Ensure the client pod runs
  slipway.platform.k8s_apply:
    kubeconfig: "{{ postgres_kubeconfig }}"
    name: postgres
    namespace: "{{ postgres_namespace }}"
    definitions: "{{ __postgres_client_objects }}"
    secret_files: "{{ __postgres_pull_secret if __postgres_pull_secret[0].path else [] }}"
    timeout: "{{ postgres_timeout }}"

- name: Ensure databases, roles and bindings
  slipway.platform.postgres_database:
    kubeconfig: "{{ postgres_kubeconfig }}"
    namespace: "{{ postgres_namespace }}"
    pod: "{{ __postgres_client_pod }}"
    administrator: "{{ __postgres_administrator }}"
    store_namespace: "{{ postgres_store_namespace }}"
    databases: "{{ postgres_databases }}"
    readers: "{{ postgres_readers }}"
    admin_extensions: "{{ postgres_admin_extensions }}"
    host: "{{ __postgres_instance.endpoint }}"
    port: "{{ __postgres_port }}"
    provider: rds
    ca_file: "{{ postgres_ca_file }}"
    connection_limit: "{{ postgres_connection_limit }}"
    settings: "{{ postgres_session_settings }}"
  register: __postgres_databases
