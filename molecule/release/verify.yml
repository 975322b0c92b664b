---
- name: Verify the release from outside
  hosts: localhost
  gather_facts: false
  module_defaults:
    slipway.platform.release: &release
      kubeconfig: "{{ kind_result.kubeconfig }}"
      name: release
      namespace: release
    slipway.platform.release_info: *release
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}" # it has the libraries of the collections
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
    __ask: "{{ [ansible_playbook_python, slipway_project_dir ~ '/molecule/shared/ask.py'] + __kubectl }}"
    __ping: "{{ __ask + ['--namespace=release', 'service/echo', '80', '/ping'] }}"
    __nothing: "{{ registry_result.host }}/echo@sha256:{{ '0' * 64 }}"
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Read the running release
      slipway.platform.release_info:
      register: __first

    - name: Check that every pod runs the released digest
      ansible.builtin.assert:
        that:
          - __first.services.echo.as_wanted
          - __first.services.echo.pods | length == 2
          - __first.services.echo.image == ingress_result.image
        quiet: true

    - name: Check the same with kubernetes.core
      ansible.builtin.import_tasks: tasks/witness.yml

    - name: Check that the service answers
      ansible.builtin.command:
        argv: "{{ __ping }}"
      changed_when: false
      register: __answer
      failed_when: __answer.stdout != "OK"

    # Each pod writes a line with its version when it starts.
    - name: Check that the pods of both zones write to the same volume
      ansible.builtin.command:
        argv: [grep, --recursive, --include=log, --no-filename, Traefik version, "{{ kind_result.volumes_dir }}"]
      changed_when: false
      register: __starts
      failed_when: __starts is failed or __starts.stdout_lines | length < 2

    - name: Check that only a compliant pod is admitted
      ansible.builtin.command:
        argv: "{{ __kubectl + ['--namespace', 'release', 'run', 'twin', '--dry-run=server', '--image', 'x', '--overrides', __overrides | to_json] }}"
      changed_when: false
      register: __pods
      failed_when: (item == 'violating') != (__pods.rc != 0 and 'violates PodSecurity' in __pods.stderr)
      loop: [violating, compliant]
      vars:
        __context:
          allowPrivilegeEscalation: "{{ item == 'violating' }}"
          runAsNonRoot: true
          runAsUser: 65532
          capabilities: {drop: [ALL]}
          seccompProfile: {type: RuntimeDefault}
        __container:
          name: twin
          image: x
          securityContext: "{{ __context }}"
          resources: {requests: {cpu: 1m, memory: 1Mi}, limits: {memory: 1Mi}}
        __overrides: {apiVersion: v1, spec: {automountServiceAccountToken: false, containers: ["{{ __container }}"]}}

    - name: Render a release with a missing image
      tags: deep
      slipway.platform.score_render:
        services: [{source: "{{ slipway_project_dir }}/molecule/release/files/echo", replicas: 2}]
        environment: "{{ slipway_environment }}"
        namespace: release
        images: {echo: "{{ __nothing }}"}
        settings: {quota: {pods: "50", requests.cpu: "4", requests.memory: 4Gi}, shared_storage_class: "{{ kind_result.shared_storage_class }}"}
      register: __broken

    - name: Check that the release fails and is rolled back
      tags: deep
      slipway.platform.release:
        definitions: "{{ __broken.definitions }}"
        secret_files: &pull
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}
      register: __failed
      failed_when: __failed is not failed or __failed.cause != "ImageNotFound" or __failed.restored_revision != __first.revision

    - name: Check that the earlier release still serves
      tags: deep
      ansible.builtin.command:
        argv: "{{ __ping }}"
      changed_when: false
      register: __still
      failed_when: __still.stdout != "OK"

    - name: Render a change
      tags: deep
      slipway.platform.score_render:
        services: [{source: "{{ slipway_project_dir }}/molecule/release/files/echo", replicas: 1}]
        environment: "{{ slipway_environment }}"
        namespace: release
        images: {echo: "{{ ingress_result.image }}"}
        settings: {quota: {pods: "50", requests.cpu: "4", requests.memory: 4Gi}, shared_storage_class: "{{ kind_result.shared_storage_class }}"}
      register: __changed

    - name: Release the change
      tags: deep
      slipway.platform.release:
        definitions: "{{ __changed.definitions }}"
        secret_files: *pull
      register: __second
      failed_when: __second is failed or __second.revision <= __first.revision or __second.workloads[0].replicas != 1

    - name: Roll back to the previous release
      tags: deep
      slipway.platform.release:
        revision: previous
      register: __back
      failed_when: __back is failed or __back.restores != __first.revision or __back.workloads[0].replicas != 2

    - name: Check that kubernetes.core sees the first release again
      tags: deep
      ansible.builtin.import_tasks: tasks/witness.yml

    - name: Release the first revision again
      tags: deep
      slipway.platform.release:
        revision: "{{ __first.revision }}"
      register: __same
      failed_when: __same is failed or __same is changed

    - name: Check that the API server accepts all generated services that the first check accepts
      tags: deep
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", "{{ playbook_dir }}/files/dry_run.py", "{{ kind_result.kubeconfig }}", "1", "500"]
      changed_when: false

    - name: Release the service as on OpenShift
      tags: deep
      ansible.builtin.include_tasks: tasks/openshift.yml
