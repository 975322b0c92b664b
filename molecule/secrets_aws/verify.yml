---
# The simulator does the work of the operator, with the permissions of the operator's IAM role.
- name: Verify the secrets
  hosts: localhost
  gather_facts: false
  module_defaults:
    group/slipway.platform.aws: {region: "{{ molecule_region }}", endpoint_url: "{{ molecule_aws }}"}
  vars:
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ kind_result.kubeconfig }}"]
    __ask: ["{{ ansible_playbook_python }}", "{{ playbook_dir }}/ask.py", "{{ molecule_aws }}", "{{ molecule_region }}"]
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check the resources with the modules of amazon.aws
      ansible.builtin.import_tasks: tasks/witness.yml

    - name: Check that only the requested secrets are copied
      ansible.builtin.command:
        argv: "{{ __ask + ['same'] + __kubectl }}"
      changed_when: false

    - name: Change the value in Secrets Manager
      ansible.builtin.command:
        argv: "{{ __ask + ['rotate'] }}"
      changed_when: true

    - name: Wait for the new value in the namespace
      ansible.builtin.command:
        argv: "{{ __ask + ['same'] + __kubectl }}"
      changed_when: false
      register: __arrived
      until: __arrived is not failed
      retries: 15
      delay: 1

    - name: Check the status of the operator
      ansible.builtin.command:
        argv: "{{ __kubectl + ['get', 'externalsecret', '--namespace=secrets-aws-verify', '--output=jsonpath={.items[*].status.conditions[0].status}'] }}"
      changed_when: false
      register: __conditions
      failed_when: __conditions.stdout.split() | unique != ['True']
