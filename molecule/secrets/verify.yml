---
- name: Verify the secret store from outside
  hosts: localhost
  gather_facts: false
  vars:
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check the secrets and their copies
      ansible.builtin.command: &ask
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/ask.py"
          - "{{ slipway_state_dir }}/bin/kubectl"
          - "{{ kind_result.kubeconfig }}"
      changed_when: false

    - name: Change a copy
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['patch', 'secret', '--namespace=secrets-verify', 'tasks-session', '--patch={\"stringData\": {\"value\": \"other\"}}'] }}"
      changed_when: true

    - name: Run the role again
      tags: deep
      ansible.builtin.include_role:
        name: slipway.platform.secrets
      vars: &inputs
        secrets_kubeconfig: "{{ kind_result.kubeconfig }}"
        secrets_wanted:
          - name: tasks-session
            deliver: {service: tasks, resource: session, namespace: secrets-verify}

    - name: Check that the copy is restored
      tags: deep
      ansible.builtin.command: *ask
      changed_when: false

    - name: Remove the delivery
      tags: deep
      ansible.builtin.include_role:
        name: slipway.platform.secrets
      vars:
        secrets_kubeconfig: "{{ kind_result.kubeconfig }}"
        secrets_wanted: []

    - name: Check that the copy is gone
      tags: deep
      ansible.builtin.command:
        argv: "{{ __kubectl + ['get', 'secret', '--namespace=secrets-verify', '--output=name', '--selector=slipway.platform/secret-set=services'] }}"
      changed_when: false
      register: __copies
      failed_when: __copies.rc != 0 or __copies.stdout != ''

    - name: Deliver the secret again
      tags: deep
      ansible.builtin.include_role:
        name: slipway.platform.secrets
      vars: *inputs

    - name: Check that the secret is unchanged
      tags: deep
      ansible.builtin.assert:
        that: secrets_result.delivered[0].version == __kept
        quiet: true
      vars:
        __kept: "{{ (lookup('ansible.builtin.file', slipway_state_dir ~ '/results/secrets_result.json') | from_json).secrets_result.delivered[0].version }}"

    - name: Check who can read the secret
      ansible.builtin.command:
        argv: "{{ __kubectl + ['auth', 'can-i', 'get', 'secrets', '--namespace=slipway-secrets', '--as=system:serviceaccount:secrets-verify:default'] }}"
      changed_when: false
      register: __may
      failed_when: __may.stdout != 'no'

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: secrets
          needs: [kind]
          inputs: {secrets_store_namespace: slipway-secrets-example}
          ask:
            - "{{ slipway_state_dir }}/bin/kubectl"
            - --kubeconfig=.slipway/demo/kubeconfig
            - describe
            - --namespace=shop
            - secret/shop-session
          says: 'value: +48 bytes'
          namespaces: [shop, slipway-secrets-example]
