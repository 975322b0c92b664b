---
- name: Verify the gateway from outside
  hosts: localhost
  gather_facts: false
  vars_files: [../../playbooks/vars.yml]
  vars:
    __https: "https://hello.localhost:{{ ingress_https_port }}"
    __curl: [curl, --silent, --show-error, --max-time, "10", --cacert, "{{ ingress_result.ca_file }}"]
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
    __status: [--output, /dev/null, --write-out, "%{http_code} %{http_version} %{redirect_url}"]
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Read the inputs of the role
      ansible.builtin.include_vars:
        file: vars.yml

    - name: Create a service with a route
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: echo
        namespace: routes
        definitions: "{{ lookup('ansible.builtin.template', 'echo.yml.j2') | from_yaml_all | list }}"
        secret_files:
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}

    - name: Check that HTTPS answers with HTTP/2 and a certificate of the CA
      ansible.builtin.command:
        argv: "{{ __curl + __status + [__https ~ '/ping'] }}"
      changed_when: false
      register: __answer
      failed_when: __answer.stdout is not search('^200 2')
      retries: 10
      delay: 1
      until: __answer is not failed

    - name: Check that HTTP is redirected and keeps method and body
      ansible.builtin.command:
        argv: "{{ __curl + __status + ['--data', 'x', 'http://hello.localhost:' ~ ingress_http_port ~ '/ping?a=b'] }}"
      changed_when: false
      register: __redirect
      failed_when: __redirect.stdout is not search('^308 1.1 ' ~ __https ~ '/ping\?a=b$')

    - name: Check the TLS handshakes
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/handshakes.py"
          - "{{ ingress_https_port }}"
          - "{{ ingress_result.ca_file }}"
          - hello.localhost
      changed_when: false

    - name: Check that a browser accepts the certificate
      tags: deep
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/browser.py"
          - "{{ __https }}/ping"
          - "{{ ingress_result.ca_file }}"
      changed_when: false
      register: __browser
      failed_when: __browser.rc not in [0, 77] # 77: this machine has no Chromium

    - name: Check that a body above the limit is refused
      ansible.builtin.command:
        argv: "{{ __curl + __status + ['--data-binary', '@' ~ __large, __https ~ '/ping'] }}"
      changed_when: false
      register: __body
      failed_when: __body.stdout is not search('^413 ')
      vars:
        __large: "{{ slipway_project_dir }}/requirements.lock" # any file above 64 KiB

    - name: Check the security headers
      ansible.builtin.command:
        argv: "{{ __curl + ['--dump-header', '-', '--output', '/dev/null', __https ~ '/ping'] }}"
      changed_when: false
      register: __headers
      failed_when: >-
        __headers.stdout is not search('(?i)x-content-type-options: nosniff') or
        __headers.stdout is search('(?i)^server:', multiline=true) or __headers.stdout is search('(?i)strict-transport-security')

    # tests/unit/roles/test_ingress_protocols.py has real clients, but no cluster that Traefik could read.
    - name: Check that a port for gRPC gets HTTP/2
      tags: deep
      block:
        - name: Send a request to its route
          ansible.builtin.command:
            argv: "{{ __curl + ['--http1.1', __https ~ '/test.Api/Call'] }}"
          changed_when: false

        - name: Wait for the request in the service's log
          ansible.builtin.command:
            argv: "{{ __kubectl + ['logs', '--namespace=routes', '--selector=app=echo', '--tail=-1'] }}"
          changed_when: false
          register: __heard
          until: "'/test.Api/Call HTTP/2.0' in __heard.stdout"
          retries: 5
          delay: 1

    - name: Check that a rollout of the gateway fails no request
      tags: deep
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/rolled.py"
          - "{{ __https }}/ping"
          - "{{ ingress_result.ca_file }}"
          - "{{ kind_result.kubeconfig }}"
      changed_when: false
      environment:
        PYTHONPATH: "{{ slipway_project_dir }}/collections"

    - name: Check certificates of an ACME CA
      tags: deep
      ansible.builtin.include_tasks: tasks/acme.yml

    - name: Remove the service
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: echo
        namespace: routes
        definitions: []

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: ingress
          needs: [registry, kind]
          inputs:
            ingress_namespace: ingress-example
            ingress_http_node_port: 30380
            ingress_https_node_port: 30743
            ingress_gateway_api: false
            ingress_drain_seconds: 1 # for a quick removal
          ask:
            - "{{ slipway_state_dir }}/bin/kubectl"
            - --kubeconfig=.slipway/demo/kubeconfig
            - wait
            - --namespace=ingress-example
            - --for=condition=Programmed
            - gateway/gateway
          says: condition met
          namespaces: [shop, ingress-example]
