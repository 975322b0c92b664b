---
- name: Compile the server
  slipway.platform.go_program:
    source: "{{ role_path }}/files/versitygw"
    programs:
      - {name: versitygw, package: github.com/versity/versitygw/cmd/versitygw}
  register: __s3_compiled

# Check mode compiles nothing, so there may be no program for the image yet.
- name: Build the image
  slipway.platform.debian_image:
    images: "{{ __s3_images }}"
    generation: "{{ s3_image_generation }}"
    registry:
      host: "{{ s3_registry.host }}"
      ca_file: "{{ s3_registry.ca_file | default(omit) }}"
      auth_file: "{{ s3_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ s3_registry.aws_profile | default(omit) }}"
  register: __s3_image
  when: not (ansible_check_mode and __s3_compiled is changed)

# A binding is the Secret with a server's address and login. `users` has the files that give the server that login.
- name: Ensure the servers run, each with a binding
  slipway.platform.resource_server:
    kubeconfig: "{{ s3_kubeconfig }}"
    type: s3
    component: storage
    namespace: "{{ s3_namespace }}"
    store_namespace: "{{ s3_store_namespace }}"
    instances: "{{ s3_instances }}"
    port: "{{ __s3_port }}"
    user: "{{ __s3_uid }}"
    binding: "{{ __s3_binding }}"
    users: {users.env: "{{ __s3_users }}"}
    pod: "{{ __s3_pod }}"
    storage: {size: "{{ s3_storage }}", storage_class: "{{ s3_storage_class }}"}
    pull_secret_file: "{{ s3_registry.pull_secret_file | default(omit, true) }}"
    timeout: "{{ s3_timeout }}"
  register: __s3_server
