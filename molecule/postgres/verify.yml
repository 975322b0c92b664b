---
- name: Verify the database from outside
  hosts: localhost
  gather_facts: false
  vars_files: [../shared/vars/binding.yml]
  vars:
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
    __psql: "{{ __kubectl + ['exec', '--namespace=postgres', 'postgres-0', '--container=postgres', '--', 'psql', '--username=postgres', '-Atc'] }}"
    __ask: "{{ [ansible_playbook_python, slipway_project_dir ~ '/molecule/shared/ask.py'] + __kubectl }}"
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Deliver the binding
      slipway.platform.secret_store:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        set: postgres-verify
        deliveries:
          - {name: tasks-db, namespace: postgres-verify, secret: tasks-db}

    - name: Check that the binding opens its own database only
      slipway.platform.k8s_apply: &client
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: client
        namespace: postgres-verify
        definitions: "{{ lookup('ansible.builtin.template', 'client.yml.j2') | from_yaml_all | list }}"
        secret_files:
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}
      vars:
        __name: works
        __script: |
          psql -qc 'CREATE TABLE IF NOT EXISTS kept (id int PRIMARY KEY)' -c 'INSERT INTO kept VALUES (42) ON CONFLICT DO NOTHING'
          same "$(psql -Atc "SELECT tableowner FROM pg_tables WHERE tablename = 'kept'")" tasks_db_owner
          same "$(psql -Atc 'SHOW statement_timeout')" 30s
          same "$(psql -Atc "SELECT left(version(), 13), similarity('a', 'a'), '[0,3]'::vector <-> '[4,0]'")" 'PostgreSQL 17|1|5'
          case "$(psql -c '\conninfo')" in *TLSv1.3*) ;; *) echo 'not TLS 1.3'; exit 1 ;; esac
          PGSSLMODE=disable refused psql -c 'SELECT 1'
          refused psql --dbname=postgres -c 'SELECT 1'
          refused psql --username=postgres -c 'SELECT 1'
          refused psql --username=tasks_db_b -c 'SELECT 1'
          refused psql -c 'CREATE DATABASE mine'
          refused psql -c 'CREATE ROLE mine'
          refused psql -c 'COPY kept TO PROGRAM $$true$$'
          PGPASSWORD=wrong refused psql -c 'SELECT 1'

    - name: Check that the server's log holds no password and no verifier
      ansible.builtin.command:
        argv: "{{ __kubectl + ['logs', '--namespace=postgres', 'postgres-0', '--container=postgres'] }}"
      changed_when: false
      register: __logged
      failed_when: __logged.rc != 0 or 'SCRAM-SHA-256$' in __logged.stdout
      no_log: true

    - name: Check that only superuser and exporter need no password
      ansible.builtin.command:
        argv: "{{ __psql + [__query] }}"
      changed_when: false
      register: __rules
      failed_when: __rules.stdout_lines != ['local peer', 'local peer', 'local reject', 'hostssl reject', 'hostssl scram-sha-256']
      vars:
        __query: SELECT type || ' ' || auth_method FROM pg_hba_file_rules ORDER BY line_number

    - name: Check that the exporter reaches the server
      ansible.builtin.command:
        argv: "{{ __ask + ['--namespace=postgres', 'pod/postgres-0', '9187', '/metrics'] }}"
      changed_when: false
      register: __metrics
      retries: 5
      delay: 2
      until: __metrics.stdout is search('(?m)^pg_up 1$')

    - name: Check a server with a master user, as in RDS
      tags: deep
      ansible.builtin.include_tasks: tasks/administrator.yml

    - name: Rotate the password
      tags: deep
      slipway.platform.postgres_rotate:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        services: [tasks]
        # The only pod with the binding connects when a test tells it to, so it never switches by itself.
        reread: 5
        restart: 5
      register: __rotation
      failed_when: __rotation.rotated[0].login != 'tasks_db_b' or __rotation.rotated[0].steps != ['switch', 'enable', 'deliver', 'retire']

    - name: Delete the pod
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['delete', 'pod', '--namespace=postgres', 'postgres-0', '--wait'] }}"
      changed_when: true

    - name: Wait for the new pod
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['rollout', 'status', '--namespace=postgres', 'statefulset/postgres', '--timeout=60s'] }}"
      changed_when: false

    - name: Check that the data and the rotated login survive
      tags: deep
      slipway.platform.k8s_apply: *client
      vars:
        __name: kept
        __script: |
          same "$(psql -Atc 'SELECT id FROM kept')" 42
          same "$PGUSER" tasks_db_b
          refused psql --username=tasks_db_a -c 'SELECT 1'

    - name: Rotate back to the first login
      tags: deep
      slipway.platform.postgres_rotate:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        services: [tasks]
        reread: 5
        restart: 5

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: postgres
          needs: [registry, kind]
          swaps: {postgres.postgres.svc: postgres.postgres-example.svc}
          inputs: {postgres_namespace: postgres-example, postgres_store_namespace: slipway-secrets-example}
          ask:
            - "{{ slipway_state_dir }}/bin/kubectl"
            - --kubeconfig=.slipway/demo/kubeconfig
            - exec
            - --namespace=postgres-example
            - --container=postgres
            - postgres-0
            - --
            - psql
            - --username=postgres
            - --list
          says: shop_db
          namespaces: [shop, postgres-example, slipway-secrets-example]
