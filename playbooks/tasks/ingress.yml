---
# Calls the role ingress. provision/mesh_needed.yml sets __mesh_needed, and rebuild.yml sets __dns_records.
# slipway.guests describes the other environments in this cluster, whose domains the gateway forwards to them.
- name: Find out whether the role's pods must stay in the mesh
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/mesh_needed.yml"
  when: ingress_result.mesh | default(false, true) and not slipway.mesh.joins
  tags: ingress

# Facts, since these expressions would refer to themselves as inputs of the role.
- name: Note what the inventory says about a cluster that tells nothing itself
  ansible.builtin.set_fact:
    __from_inventory:
      cidrs: "{{ ingress_cidrs | default([]) }}"
      tags_allowed: "{{ ingress_tags_allowed | default(false) }}"
      embedded: "{{ ingress_embedded | default(false) }}"
  when: (ingress_provider == 'aws' and cluster_provider != 'eks') or ingress_embedded is defined
  tags: ingress

- name: Ensure the gateway
  ansible.builtin.import_role:
    name: slipway.platform.ingress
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
    ingress_embedded: "{{ cluster_provider == 'kind' or __from_inventory.embedded | default(false) | bool }}"
    ingress_running: "{{ ingress_result | default({}) if slipway_stage | default('') == 'certificates' else {} }}"
    ingress_routes: "{{ slipway.route_limits }}"
    ingress_records: "{{ __dns_records | default('add') }}"
    ingress_dns_context: "{{ slipway.dns.context }}"
    ingress_tls_dir: "{{ slipway.state_dir }}/tls"
    ingress_registry: "{{ slipway.registry }}"
    ingress_route_namespaces: "{{ slipway.route_namespaces }}"
    ingress_passthrough: "{{ slipway.guests.passed }}"
    ingress_login: "{{ slipway.login_of_services }}"
    ingress_mesh: "{{ slipway.mesh.joins or __mesh_needed.mesh | default(false) }}"
    ingress_otlp_url: "{{ slipway.otlp_url }}"
    ingress_cidrs: "{{ slipway.vpc_cidrs or __from_inventory.cidrs | default([]) }}"
    ingress_subnets: "{{ slipway.balancer_subnets }}"
    ingress_tags: "{{ slipway.tags }}"
    ingress_tags_allowed: "{{ slipway.cluster.user_tags | default(__from_inventory.tags_allowed) | default(false) }}"
  tags: ingress

# If the chart fails next, a run without the option must know what to undo.
- name: Save the owner of the DNS records
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/finalize/save_results.yml"
    apply: {tags: ingress}
  vars:
    slipway_results: [ingress_result]
  when: ingress_dns.provider | default('') == 'external-dns'
  tags: ingress
