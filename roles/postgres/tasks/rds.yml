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

# __postgres_has_cluster is true if the role has a kubeconfig and a registry.
- name: Check the settings for the client pod
  ansible.builtin.fail:
    msg: >-
      a client pod in the cluster creates postgres_databases and postgres_readers on RDS: set postgres_kubeconfig, and
      postgres_registry.host for its image
  when: not __postgres_has_cluster and (postgres_databases + postgres_readers) | length > 0

- name: Ensure the RDS server
  ansible.builtin.include_tasks: rds/server.yml

- name: Download the CA certificates of RDS
  slipway.platform.ca_bundle:
    url: "{{ __postgres_ca_bundle }}"
    path: "{{ postgres_ca_file }}"

- name: Ensure the client pod, and the databases
  ansible.builtin.include_tasks: rds/client.yml
  when: __postgres_has_cluster
