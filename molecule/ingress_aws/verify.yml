---
# The simulator implements the load balancer according to the Gateway, with a certificate of the simulated ACM and a name in the simulated Route 53.
- name: Verify the gateway from outside
  hosts: localhost
  gather_facts: false
  module_defaults:
    group/slipway.platform.aws: {region: "{{ molecule_region }}", endpoint_url: "{{ molecule_aws }}"}
  vars:
    __curl: [curl, --silent, --show-error, --max-time, "10", --proxy, "{{ molecule_state.environment.HTTPS_PROXY }}", --cacert, "{{ molecule_state.ca_file }}"]
    __status: [--output, /dev/null, --write-out, "%{http_code} %{redirect_url}"]
    __host: "orders.{{ molecule_zone }}"
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check the resources with the modules of amazon.aws
      ansible.builtin.import_tasks: tasks/witness.yml

    - name: Create a service with a route
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: echo
        namespace: ingress-aws-verify
        definitions: "{{ lookup('ansible.builtin.template', 'echo.yml.j2') | from_yaml_all | list }}"

    - name: Check that HTTPS answers at the load balancer's host name
      ansible.builtin.command:
        argv: "{{ __curl + __status + ['https://' ~ __host ~ '/healthz'] }}"
      changed_when: false
      register: __answer
      until: __answer.stdout is search('^200 ')
      retries: 30
      delay: 1

    - name: Check that HTTP is redirected
      ansible.builtin.command:
        argv: "{{ __curl + __status + ['http://' ~ __host ~ '/healthz?a=b'] }}"
      changed_when: false
      register: __redirect
      failed_when: __redirect.stdout is not search('^30[18] https://' ~ __host ~ '(:443)?/healthz\?a=b$')

    - name: Check that another host name is not served
      ansible.builtin.command:
        argv: "{{ __curl + __status + ['https://other.' ~ molecule_zone ~ '/healthz'] }}"
      changed_when: false
      register: __other
      failed_when: __other.rc == 0 and __other.stdout is search('^200')

    - name: Remove the service
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: echo
        namespace: ingress-aws-verify
        definitions: []
