---
- name: Verify the databases from outside
  hosts: localhost
  gather_facts: false
  vars:
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
    # Shell functions of a pod of the service "shop", which also has the binding of the service "stock". as <binding> <server> <arguments of the client>
    __prologue: |
      entry() { read -r value < "/bindings/$1" || :; echo "$value"; }
      as() {
        user="$1" server="$2"; shift 2
        MYSQL_PWD="$(entry "$user/password")" mariadb --connect-timeout=5 --host="$(entry "$server/host")" --port="$(entry "$server/port")" \
          --user="$(entry "$user/username")" --database="$(entry "$server/database")" --skip-column-names "$@"
      }
      same() { [ "$1" = "$2" ] || { echo "expected $2, got $1"; exit 1; }; }
      refused() {
        said="$1"; shift
        if out="$("$@" 2>&1)"; then echo "not refused: $*"; exit 1; fi
        case "$out" in *"$said"*) ;; *) echo "$out"; exit 1 ;; esac
      }
      set -eu
    __ask: "{{ [ansible_playbook_python, slipway_project_dir ~ '/molecule/shared/ask.py'] + __kubectl }}"
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Deliver the bindings
      slipway.platform.secret_store:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        set: mysql-verify
        deliveries:
          - {name: shop-db, namespace: mysql-verify, secret: shop-db}
          - {name: stock-db, namespace: mysql-verify, secret: stock-db}

    - name: Check that the binding opens its own database only
      slipway.platform.k8s_apply: &client
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: client
        namespace: mysql-verify
        definitions: "{{ lookup('ansible.builtin.template', 'client.yml.j2') | from_yaml_all | list }}"
        secret_files:
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}
      vars:
        __name: works
        __script: |
          as shop shop --execute 'CREATE TABLE IF NOT EXISTS kept (id int PRIMARY KEY); REPLACE INTO kept VALUES (42)'
          same "$(as shop shop --execute 'SELECT id FROM kept')" 42
          refused 'Access denied' as stock shop --execute 'SELECT 1'
          refused 'denied' as shop shop --execute 'SELECT * FROM mysql.global_priv'
          refused 'denied' as shop shop --execute 'CREATE DATABASE mine'
          refused 'denied' as shop shop --execute 'CREATE USER mine'

    - name: Check that the exporter reaches the server
      ansible.builtin.command:
        argv: "{{ __ask + ['--namespace=mysql', 'pod/shop-db-0', '9104', '/metrics'] }}"
      changed_when: false
      register: __metrics
      retries: 5
      delay: 2
      until: __metrics.stdout is search('(?m)^mysql_up 1$')

    - name: Check that alerts and dashboards ask for metrics that exist
      ansible.builtin.assert:
        that: __asked | length >= 5 and __asked | reject('in', __metrics.stdout) | length == 0
        fail_msg: "there are no metrics {{ __asked | reject('in', __metrics.stdout) | join(', ') }}"
        quiet: true
      vars:
        __core: "{{ playbook_dir }}/../../plugins/module_utils/_operations/observability"
        __asked: "{{ query('ansible.builtin.file', __core ~ '/alerts.py', __core ~ '/boards.py') | join | regex_findall('mysql_global_\\w+') | unique }}"

    - name: Delete the pod
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['delete', 'pod', '--namespace=mysql', 'shop-db-0', '--wait'] }}"
      changed_when: true

    - name: Wait for the new pod
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['rollout', 'status', '--namespace=mysql', 'statefulset/shop-db', '--timeout=60s'] }}"
      changed_when: false

    - name: Check that the data survives, and that the other service with the same id reads it
      tags: deep
      slipway.platform.k8s_apply: *client
      vars:
        __name: kept
        __service: till
        __secret: "{{ (mysql_result.bindings | selectattr('service', 'eq', 'till') | first).secret }}"
        __script: |
          same "$(as shop shop --execute 'SELECT id FROM kept')" 42

    - name: Read everything that the password must not be in
      ansible.builtin.shell:
        cmd: >-
          {{ __kubectl | join(' ') }} get configmap,statefulset,pod --namespace=mysql --output=json;
          {{ __kubectl | join(' ') }} logs --namespace=mysql shop-db-0 --all-containers
      changed_when: false
      register: __shown

    - name: Read the password
      ansible.builtin.command:
        argv: "{{ __kubectl + ['get', 'secret', '--namespace=slipway-secrets', 'shop-db', '--output=go-template={{.data.password|base64decode}}'] }}"
      changed_when: false
      no_log: true
      register: __password

    - name: Check that the password is only in secrets
      ansible.builtin.assert:
        that: __password.stdout | length == 32 and __password.stdout not in __shown.stdout
        quiet: true
      no_log: true
