---
- name: Ensure the gateway
  ansible.builtin.import_role:
    name: slipway.platform.ingress
    tasks_from: "{{ __slipway_part | default('main') }}"
    public: false
    rolespec_validate: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.target: "{{ slipway.target }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
    slipway.platform.iam_role: "{{ slipway.iam }}"
  vars:
    ingress_kubeconfig: "{{ slipway.kubeconfig }}"
    ingress_namespace: "{{ slipway.namespaces.ingress }}"
    ingress_hostnames: "{{ slipway.hosts }}"
    ingress_addresses: "{{ slipway.gateway.addresses }}"
    ingress_routes: "{{ slipway.route_limits }}"
    ingress_records: "{{ __slipway_records | default('add') }}"
    ingress_dns_context: "{{ slipway.dns.context }}"
    ingress_tls_dir: "{{ slipway.state_dir }}/tls"
    ingress_registry: "{{ slipway.registry }}"
    ingress_route_namespaces: "{{ slipway.route_namespaces }}"
    ingress_passthrough: "{{ slipway.guests.passed }}"
    ingress_login: "{{ slipway.login_of_services }}"
    ingress_mesh: "{{ slipway.mesh.joins or __slipway_mesh_needed.mesh | default(false) }}"
    ingress_otlp_url: "{{ slipway.otlp_url }}"
    ingress_cidrs: "{{ slipway.vpc_cidrs or __slipway_alb.cidrs | default([]) }}"
    ingress_subnets: "{{ slipway.balancer_subnets }}"
    ingress_tags: "{{ slipway.tags }}"
    ingress_tags_allowed: "{{ slipway.cluster.user_tags | default(__slipway_alb.tags_allowed) | default(false) }}"
  tags: ingress
