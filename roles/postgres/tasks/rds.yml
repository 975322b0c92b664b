---
- name: Check the settings for RDS
  ansible.builtin.assert:
    that:
      - postgres_name | length > 0
      - postgres_ca_file | length > 0
      - "['vpc_id', 'subnets', 'security_groups', 'cidrs'] | difference(postgres_network) | length == 0"
    fail_msg: >-
      postgres_provider is rds: set postgres_name, postgres_ca_file, and postgres_network with vpc_id, subnets of two zones, security_groups and cidrs
      of the nodes
    quiet: true

- name: Ensure the RDS server
  ansible.builtin.include_tasks: rds/server.yml

- name: Download the CA certificates of RDS
  slipway.platform.ca_bundle:
    url: "{{ __postgres_ca_bundle }}"
    path: "{{ postgres_ca_file }}"

- name: Choose the version of the client
  slipway.platform.postgres_version_info:
    version: "{{ postgres_version }}"
  register: __postgres_version

- name: Build the client image
  slipway.platform.debian_image:
    images: "{{ __postgres_client_images }}"
    generation: "{{ postgres_image_generation }}"
    registry:
      host: "{{ postgres_registry.host }}"
      ca_file: "{{ postgres_registry.ca_file | default(omit) }}"
      auth_file: "{{ postgres_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ postgres_registry.aws_profile | default(omit) }}"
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
