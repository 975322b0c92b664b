---
- name: Verify the message brokers from outside
  hosts: localhost
  gather_facts: false
  vars:
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
    # Shell functions of a pod of the service "shop", which also has the binding of the service "stock". ask <binding with the user> <with the server> <action>
    __prologue: |
      ask() { escript /client/ask.escript "$@"; }
      refused() {
        reason="$1"; shift
        if out="$(ask "$@" 2>&1)"; then echo "not refused: $*"; exit 1; fi
        case "$out" in *"$reason"*) ;; *) echo "$out"; exit 1 ;; esac
      }
      set -eu
    __ask: "{{ [ansible_playbook_python, slipway_project_dir ~ '/molecule/shared/ask.py'] + __kubectl }}"
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Deliver the bindings
      slipway.platform.secret_store:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        set: amqp-verify
        deliveries:
          - {name: shop-queue, namespace: amqp-verify, secret: shop-queue}
          - {name: stock-queue, namespace: amqp-verify, secret: stock-queue}

    - name: Check that the binding opens its own server only
      slipway.platform.k8s_apply: &client
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: client
        namespace: amqp-verify
        definitions: "{{ lookup('ansible.builtin.template', 'client.yml.j2') | from_yaml_all | list }}"
        secret_files:
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}
      vars:
        __name: works
        __script: |
          ask shop shop write
          ask shop shop read
          refused auth_failure stock shop read
          refused timeout shop stock write

    - name: Check that the server has metrics
      ansible.builtin.command:
        argv: "{{ __ask + ['--namespace=amqp', 'pod/shop-queue-0', '15692', '/metrics'] }}"
      changed_when: false
      register: __metrics
      retries: 5
      delay: 2
      until: __metrics.stdout is search('(?m)^rabbitmq_queues 1$')

    - name: Check that alerts and dashboards ask for metrics that exist
      ansible.builtin.assert:
        that: __asked | length >= 5 and __asked | reject('in', __metrics.stdout) | length == 0
        fail_msg: "there are no metrics {{ __asked | reject('in', __metrics.stdout) | join(', ') }}"
        quiet: true
      vars:
        __core: "{{ playbook_dir }}/../../plugins/module_utils/_operations/observability"
        __asked: "{{ query('ansible.builtin.file', __core ~ '/alerts.py', __core ~ '/boards.py') | join | regex_findall('rabbitmq_\\w+') | unique }}"

    - name: Delete the pod
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['delete', 'pod', '--namespace=amqp', 'shop-queue-0', '--wait'] }}"
      changed_when: true

    - name: Wait for the new pod
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['rollout', 'status', '--namespace=amqp', 'statefulset/shop-queue', '--timeout=60s'] }}"
      changed_when: false

    - name: Check that the message survives
      tags: deep
      slipway.platform.k8s_apply: *client
      vars:
        __name: kept
        __script: |
          ask shop shop read

    - name: Read everything that the password must not be in
      ansible.builtin.shell:
        cmd: >-
          {{ __kubectl | join(' ') }} get configmap,statefulset,pod --namespace=amqp --output=json;
          {{ __kubectl | join(' ') }} logs --namespace=amqp shop-queue-0 --all-containers
      changed_when: false
      register: __shown

    - name: Read the password
      ansible.builtin.command:
        argv: "{{ __kubectl + ['get', 'secret', '--namespace=slipway-secrets', 'shop-queue', '--output=go-template={{.data.password|base64decode}}'] }}"
      changed_when: false
      no_log: true
      register: __password

    - name: Check that the password is only in secrets
      ansible.builtin.assert:
        that: __password.stdout | length == 32 and __password.stdout not in __shown.stdout
        quiet: true
      no_log: true
