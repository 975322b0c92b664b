---
# The instance is a real PostgreSQL server, with TLS for its RDS host name and without access to a superuser.
- name: Verify the database as a service
  hosts: localhost
  gather_facts: false
  vars_files: [../shared/vars/binding.yml]
  module_defaults:
    group/slipway.platform.aws: {region: "{{ molecule_region }}", endpoint_url: "{{ molecule_aws }}"}
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check the resources with the modules of amazon.aws
      ansible.builtin.import_tasks: tasks/witness.yml

    - name: Check that the host is that of RDS
      ansible.builtin.assert:
        that: postgres_aws_result.host is search('^slipway-molecule\..*\.rds\.amazonaws\.com$')
        quiet: true

    - name: Deliver the binding
      slipway.platform.secret_store:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        store_namespace: slipway-secrets-aws
        set: postgres-aws-verify
        deliveries:
          - {name: orders-db, namespace: postgres-aws-verify, secret: orders-db}

    - name: Check that the binding opens its own database only
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: client
        namespace: postgres-aws-verify
        definitions: "{{ lookup('ansible.builtin.template', 'client.yml.j2') | from_yaml_all | list }}"
        secret_files:
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}
      vars:
        __script: |
          psql -qc 'CREATE TABLE IF NOT EXISTS kept (id int PRIMARY KEY)' -c 'INSERT INTO kept VALUES (42) ON CONFLICT DO NOTHING'
          same "$(psql -Atc 'SELECT id FROM kept')" 42
          same "$(psql -Atc "SELECT tableowner FROM pg_tables WHERE tablename = 'kept'")" orders_db_owner
          PGSSLMODE=disable refused psql -c 'SELECT 1'
          refused psql --dbname=postgres -c 'SELECT 1'
          refused psql -c 'CREATE ROLE mine'
          PGPASSWORD=wrong refused psql -c 'SELECT 1'

    - name: Rotate a password in RDS
      slipway.platform.postgres_rotate:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        store_namespace: slipway-secrets-aws
        namespace: "{{ postgres_aws_result.psql.namespace }}"
        pod: "{{ postgres_aws_result.psql.pod }}"
        administrator: "{{ postgres_aws_result.psql.administrator }}"
        services: [orders]
        reread: 5 # no pod uses the binding
      register: __rotation
      failed_when: __rotation.rotated[0].steps != ['switch', 'enable', 'deliver', 'retire']
