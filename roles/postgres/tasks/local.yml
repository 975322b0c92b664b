---
# __postgres_has_cluster is true if the role has a kubeconfig and a registry.
- name: Check the settings for the server's pod
  ansible.builtin.fail:
    msg: "postgres_provider is local: set postgres_kubeconfig and postgres_registry.host"
  when: not __postgres_has_cluster

- name: Ensure the images for the server's version
  ansible.builtin.import_tasks: images.yml

- name: Ensure the server's access to the backup storage
  slipway.platform.backup_access:
    backups: "{{ postgres_backups }}"
    namespace: "{{ postgres_namespace }}"
    repository: postgres
    program: pgbackrest
  register: __postgres_access
  when: postgres_backups | length > 0

# __postgres_restores is true if both postgres_backups and postgres_restore are set.
- name: Restore the data
  ansible.builtin.include_tasks: restore.yml
  when: __postgres_restores

# A restore finds out the version of its data itself.
# images.yml registers __postgres_version. Its `upgrade_from` is the old server if the data must be copied first.
- name: Upgrade the data
  ansible.builtin.include_tasks: upgrade.yml
  when: not __postgres_restores and __postgres_version.upgrade_from is not none

# With keep_needed, the network policy goes on admitting the services that a release still needs.
- name: Ensure the server runs
  slipway.platform.k8s_apply:
    kubeconfig: "{{ postgres_kubeconfig }}"
    name: postgres
    namespace: "{{ postgres_namespace }}"
    definitions: "{{ __postgres_objects }}"
    secret_files: "{{ __postgres_secret_files }}"
    keep_needed: true
    timeout: "{{ postgres_timeout }}"
  register: __postgres_applied

- name: Ensure the server uses its current certificate
  slipway.platform.postgres_certificate:
    kubeconfig: "{{ postgres_kubeconfig }}"
    namespace: "{{ postgres_namespace }}"
    cert_file: "{{ postgres_tls.cert_file }}"

- name: Ensure databases, roles and bindings
  slipway.platform.postgres_database:
    kubeconfig: "{{ postgres_kubeconfig }}"
    namespace: "{{ postgres_namespace }}"
    store_namespace: "{{ postgres_store_namespace }}"
    # In check mode the old server answers, which does not know the extensions of the new one.
    databases: "{{ postgres_databases | map('combine', {'extensions': []} if ansible_check_mode and __postgres_version.upgrade_from else {}) }}"
    readers: "{{ postgres_readers }}"
    admin_extensions: "{{ postgres_admin_extensions }}"
    host: "{{ __postgres_host }}"
    port: "{{ __postgres_port }}"
    ca_file: "{{ postgres_tls.ca_file }}"
    connection_limit: "{{ postgres_connection_limit }}"
    settings: "{{ postgres_session_settings }}"
    monitor: "{{ __postgres_monitor }}"
  register: __postgres_databases
