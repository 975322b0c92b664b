---
# With the published definition of Route. The test plays OpenShift's part: it admits the route, and assigns the IDs of the pods.
- name: Download the definitions of OpenShift's kinds
  slipway.platform.go_program:
    source: "{{ slipway_project_dir }}/molecule/release/files/openshift"
    modules: [github.com/openshift/api]
  register: __module

- name: Apply the definition of Route
  slipway.platform.k8s_apply:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: openshift
    namespace: openshift
    src:
      - "{{ __module.modules['github.com/openshift/api'] }}/route/v1/zz_generated.crd-manifests/routes.crd.yaml"

- name: Render the service for OpenShift
  slipway.platform.score_render:
    services: [{source: "{{ slipway_project_dir }}/molecule/release/files/openshift", replicas: 1}]
    environment: "{{ slipway_environment }}"
    namespace: openshift-release
    images: {echo: "{{ ingress_result.image }}"}
    gateway: {provider: openshift, gateway: {name: default, namespace: openshift-ingress}, https_port: 443}
  register: __openshift

# The security context constraint restricted-v2 assigns IDs of the namespace's range, and refuses others.
# https://docs.redhat.com/en/documentation/openshift_container_platform/4.21/html/authentication_and_authorization/managing-pod-security-policies
- name: Check that no pod or container names its own IDs
  ansible.builtin.assert:
    that: __openshift.definitions | to_json is not search('"(runAsUser|fsGroup)"')
    quiet: true

- name: Admit the route as soon as it exists, like a router
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - "{{ slipway_project_dir }}/molecule/release/files/openshift/router.py"
      - "{{ kind_result.kubeconfig }}"
      - openshift-release
  async: 120
  poll: 0
  changed_when: false
  register: __router

# A MutatingAdmissionPolicy would need Kubernetes 1.36.
- name: Release the service with assigned IDs
  slipway.platform.release:
    namespace: openshift-release
    definitions: >-
      {{ __openshift.definitions | rejectattr('kind', 'eq', 'Deployment')
         + __openshift.definitions | selectattr('kind', 'eq', 'Deployment') | map('combine', __ids, recursive=true) }}
    secret_files: [{name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}]
  vars:
    __ids: {spec: {template: {spec: {securityContext: {runAsUser: 1000680000, fsGroup: 1000680000}}}}}

- name: Read the route that the router saw
  ansible.builtin.async_status:
    jid: "{{ __router.ansible_job_id }}"
  register: __seen
  until: __seen is finished
  retries: 20
  delay: 1

- name: Read the user of the pods
  ansible.builtin.command:
    argv: "{{ __kubectl + ['--namespace=openshift-release', 'get', 'pods', '--output=jsonpath={.items[*].spec.securityContext.runAsUser}'] }}"
  changed_when: false
  register: __users

- name: Check the route and the user
  ansible.builtin.assert:
    that:
      - (__seen.stdout | from_json).to.name == 'echo'
      - __users.stdout.split() | unique == ['1000680000']
    quiet: true

- name: Check that the service answers
  ansible.builtin.command:
    argv: "{{ __ask + ['--namespace=openshift-release', 'service/echo', '80', '/ping'] }}"
  changed_when: false
  register: __assigned
  failed_when: __assigned.stdout != "OK"
