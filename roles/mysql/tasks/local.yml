---
- name: Compile the exporter
  slipway.platform.go_program:
    source: "{{ role_path }}/files/exporter"
    programs: "{{ __mysql_exporter_programs }}"
    symbols: "{{ __mysql_exporter_symbols }}"
  register: __mysql_compiled

- name: Build the MariaDB images
  slipway.platform.debian_image:
    images: "{{ __mysql_images + __mysql_exporter_images }}"
    generation: "{{ mysql_image_generation }}"
    registry:
      host: "{{ mysql_registry.host }}"
      ca_file: "{{ mysql_registry.ca_file | default(omit) }}"
      auth_file: "{{ mysql_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ mysql_registry.aws_profile | default(omit) }}"
  register: __mysql_image

# A binding is the Secret with a server's address and login. `users` has the files that give the server that login.
- name: Ensure the servers run, each with a binding
  slipway.platform.resource_server:
    kubeconfig: "{{ mysql_kubeconfig }}"
    type: mysql
    component: database
    namespace: "{{ mysql_namespace }}"
    store_namespace: "{{ mysql_store_namespace }}"
    instances: "{{ mysql_instances }}"
    port: "{{ __mysql_port }}"
    metrics_port: "{{ __mysql_exporter_port }}"
    scrape_namespaces: "{{ mysql_scrape_namespaces }}"
    user: "{{ __mysql_uid }}"
    binding: "{{ __mysql_binding }}"
    configuration: {my.cnf: "{{ __mysql_conf }}"}
    users: {users.sql: "{{ __mysql_users }}"}
    pod: "{{ __mysql_pod }}"
    storage: {size: "{{ mysql_storage }}", storage_class: "{{ mysql_storage_class }}"}
    pull_secret_file: "{{ mysql_registry.pull_secret_file | default(omit, true) }}"
    timeout: "{{ mysql_timeout }}"
  register: __mysql_server
