---
- name: Compile the exporter
  slipway.platform.go_program:
    source: "{{ role_path }}/files/exporter"
    programs: "{{ __redis_exporter_programs }}"
    symbols: "{{ __redis_exporter_symbols }}"
  register: __redis_compiled

- name: Build the Redis image
  slipway.platform.debian_image:
    images: "{{ __redis_images + __redis_exporter_images }}"
    generation: "{{ redis_image_generation }}"
    registry:
      host: "{{ redis_registry.host }}"
      ca_file: "{{ redis_registry.ca_file | default(omit) }}"
      auth_file: "{{ redis_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ redis_registry.aws_profile | default(omit) }}"
  register: __redis_image

# A binding is the Secret with a server's address and login. `users` has the files that give the server that login.
- name: Ensure the instances run, each with a binding
  slipway.platform.resource_server:
    kubeconfig: "{{ redis_kubeconfig }}"
    type: redis
    component: cache
    namespace: "{{ redis_namespace }}"
    store_namespace: "{{ redis_store_namespace }}"
    instances: "{{ redis_instances }}"
    port: "{{ __redis_port }}"
    metrics_port: "{{ __redis_exporter_port }}"
    scrape_namespaces: "{{ redis_scrape_namespaces }}"
    user: "{{ __redis_uid }}"
    binding: "{{ __redis_binding }}"
    configuration: {redis.conf: "{{ __redis_conf }}"}
    users: {users.acl: "{{ __redis_users }}"}
    pod: "{{ __redis_pod }}"
    classes:
      - name: persistent
        pod: "{{ __redis_persistent_pod }}"
        storage: {size: "{{ redis_storage }}", storage_class: "{{ redis_storage_class }}"}
    pull_secret_file: "{{ redis_registry.pull_secret_file | default(omit, true) }}"
    timeout: "{{ redis_timeout }}"
  register: __redis_server
