---
# Calls the role postgres. checks/score.yml sets __slipway_score, and rebuild.yml sets __database_restore.
- name: Choose the RDS instance
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/rds_name.yml"
  when: postgres_provider == 'rds'
  tags: postgres

- name: Ensure the PostgreSQL databases
  ansible.builtin.import_role:
    name: slipway.platform.postgres
    public: false
    rolespec_validate: false
  module_defaults:
    slipway.platform.debian_image: "{{ slipway.pinned_images }}"
    group/slipway.platform.target: "{{ slipway.target }}"
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
  vars:
    postgres_kubeconfig: "{{ slipway.kubeconfig }}"
    postgres_namespace: "{{ slipway.namespaces.postgres }}"
    postgres_store_namespace: "{{ slipway.namespaces.store }}"
    postgres_registry: "{{ slipway.registry }}"
    postgres_tls: "{{ slipway.tls.postgres if postgres_provider == 'local' else {} }}"
    postgres_databases: "{{ __slipway_score.resources.postgres }}"
    postgres_standby_region: "{{ slipway.standby_region }}"
    postgres_network: "{{ slipway.network if postgres_provider == 'rds' else {} }}"
    postgres_ca_file: "{{ slipway.state_dir }}/rds/ca.crt"
    postgres_backups: "{{ slipway.backups }}"
    postgres_restore: "{{ __database_restore | default({}) }}"
    postgres_tags: "{{ slipway.tags }}"
  tags: postgres
