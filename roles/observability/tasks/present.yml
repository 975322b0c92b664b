---
# existing.yml imports this file, too. __observability_existing is then true, and only the programs that send data to
# the team's stack run. __observability_running names the programs that run, in either case.
- name: Check the cluster
  ansible.builtin.import_tasks: cluster.yml

- name: Derive targets, rules and dashboards from the services
  slipway.platform.observability_config:
    environment: "{{ observability_environment }}"
    services: "{{ observability_services }}"
    namespace: "{{ observability_services_namespace }}"
    metrics: "{{ observability_metrics }}"
    backups: "{{ observability_backups }}"
    sleeps: "{{ observability_sleeps }}"
    kubeconfig: "{{ observability_kubeconfig }}"
    hostnames: "{{ observability_gateway.hostnames if __observability_probing else [] }}"
    routes: "{{ observability_gateway.routes | default([]) }}"
    gateway_address: "{{ observability_gateway.internal_address | default('') }}"
    receivers: "{{ [] if __observability_existing else observability_receivers }}"
    alerts: "{{ observability_alerts }}"
    monitoring_namespace: "{{ observability_namespace }}"
    watched: "{{ observability_watched }}"
    verify_kubelets: "{{ observability_verify_kubelets }}"
    metrics_server: "{{ __observability_server_facts }}"
    stack: "{{ __observability_stack_facts if __observability_existing else omit }}"
  register: __observability_config

- name: Compile the programs
  slipway.platform.go_program:
    source: "{{ role_path }}/files/{{ item.folder }}"
    programs: "{{ item.programs }}"
    symbols: "{{ item.symbols | default({}) }}"
  loop: "{{ __observability_all_sources }}"
  loop_control:
    label: "{{ item.folder }}"
  register: __observability_compiled

- name: Check the rules of the services with vmalert
  slipway.platform.service_rules_info:
    services: "{{ observability_services }}"
    vmalert: "{{ (__observability_compiled.results | map(attribute='programs') | combine).vmalert.here }}"
  when: "'alerts' in __observability_running"

# Check mode compiles nothing, so there may be no programs for the images yet.
- name: Build the images
  slipway.platform.debian_image:
    images: "{{ __observability_images }}"
    generation: "{{ observability_image_generation }}"
    registry:
      host: "{{ observability_registry.host }}"
      ca_file: "{{ observability_registry.ca_file | default(omit) }}"
      auth_file: "{{ observability_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ observability_registry.aws_profile | default(omit) }}"
  register: __observability_image
  when: not (ansible_check_mode and __observability_compiled is changed)

# `deliveries` are copies of stored secrets for the programs: the logins to the team's stack, or else the login of the
# monitoring UI and the secrets of the receivers of alerts.
- name: Ensure the passwords
  slipway.platform.secret_store:
    kubeconfig: "{{ observability_kubeconfig }}"
    set: observability
    store_namespace: "{{ observability_store_namespace }}"
    secrets: "{{ [] if __observability_existing else __observability_secrets }}"
    deliveries: "{{ __observability_access_of_store if __observability_existing else __observability_deliveries }}"
  register: __observability_store

- name: Ensure the programs run
  slipway.platform.k8s_apply:
    kubeconfig: "{{ observability_kubeconfig }}"
    name: observability
    namespace: "{{ observability_namespace }}"
    definitions: "{{ __observability_objects + __observability_config.objects }}"
    secret_files: >-
      {{ __observability_pull_secrets
         + (__observability_access_of_files if __observability_existing else __observability_config.secret_files) }}
    timeout: "{{ observability_timeout }}"
