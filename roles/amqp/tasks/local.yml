---
- name: Build the RabbitMQ image
  slipway.platform.debian_image:
    images: "{{ __amqp_images }}"
    generation: "{{ amqp_image_generation }}"
    registry:
      host: "{{ amqp_registry.host }}"
      ca_file: "{{ amqp_registry.ca_file | default(omit) }}"
      auth_file: "{{ amqp_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ amqp_registry.aws_profile | default(omit) }}"
  register: __amqp_image

# A binding is the Secret with a server's address and login. `users` has the files that give the server that login.
- name: Ensure the servers run, each with a binding
  slipway.platform.resource_server:
    kubeconfig: "{{ amqp_kubeconfig }}"
    type: amqp
    component: broker
    namespace: "{{ amqp_namespace }}"
    store_namespace: "{{ amqp_store_namespace }}"
    instances: "{{ amqp_instances }}"
    port: "{{ __amqp_port }}"
    metrics_port: "{{ __amqp_metrics_port }}"
    scrape_namespaces: "{{ amqp_scrape_namespaces }}"
    user: "{{ __amqp_uid }}"
    binding: "{{ __amqp_binding }}"
    configuration: {rabbitmq.conf: "{{ __amqp_conf }}", enabled_plugins: "[rabbitmq_prometheus]."}
    users: {users.json: "{{ __amqp_users }}"}
    pod: "{{ __amqp_pod }}"
    storage: {size: "{{ amqp_storage }}", storage_class: "{{ amqp_storage_class }}"}
    pull_secret_file: "{{ amqp_registry.pull_secret_file | default(omit, true) }}"
    timeout: "{{ amqp_timeout }}"
  register: __amqp_server
