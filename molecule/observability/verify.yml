---
- name: Verify metrics, logs and the pages from outside
  hosts: localhost
  gather_facts: false
  vars_files: [../../playbooks/vars.yml]
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Create a workload with a route
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: observed
        namespace: routes
        definitions: "{{ lookup('ansible.builtin.template', 'workload.yml.j2') | from_yaml_all | list }}"
        secret_files:
          - {name: registry-pull, type: kubernetes.io/dockerconfigjson, key: .dockerconfigjson, path: "{{ registry_result.pull_secret_file }}"}

    - name: Check that the pages ask for a password and show the workload
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", "{{ playbook_dir }}/pages.py", "{{ slipway_state_dir }}"]
      changed_when: false

    - name: Check that kubectl top has figures
      tags: deep
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", "{{ playbook_dir }}/pages.py", "{{ slipway_state_dir }}", top]
      changed_when: false

    - name: Remove the workload
      slipway.platform.k8s_apply:
        kubeconfig: "{{ kind_result.kubeconfig }}"
        name: observed
        namespace: routes

    # Later scenarios need the memory.
    - name: Switch observability off
      tags: deep
      ansible.builtin.include_role:
        name: slipway.platform.observability
      vars:
        observability_profile: "off"
        observability_kubeconfig: "{{ kind_result.kubeconfig }}"
        observability_registry: {}

    - name: List what is left
      tags: deep
      ansible.builtin.command:
        argv:
          - "{{ slipway_state_dir }}/bin/kubectl"
          - "--kubeconfig={{ kind_result.kubeconfig }}"
          - get
          - --all-namespaces
          - --selector=app.kubernetes.io/component=observability
          - --output=name
          - all,configmap,persistentvolumeclaim
      changed_when: false
      register: __left
      until: __left.stdout_lines | reject('match', 'persistentvolumeclaim/') | length == 0
      retries: 40
      delay: 1

    - name: Check that the data stays
      tags: deep
      ansible.builtin.assert:
        that: __left.stdout_lines | sort == ['persistentvolumeclaim/data-logs-0', 'persistentvolumeclaim/data-metrics-0']
        quiet: true

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: observability
          needs: [registry, kind]
          ask:
            - "{{ slipway_state_dir }}/bin/kubectl"
            - --kubeconfig=.slipway/demo/kubeconfig
            - rollout
            - status
            - --namespace=observability
            - deployment/front
          says: successfully rolled out
          undo: {observability_profile: "off"}
