---
# The cluster is real and enforces the access entries of the simulated AWS.
- name: Verify the EKS cluster
  hosts: localhost
  gather_facts: false
  module_defaults:
    group/slipway.platform.aws: {region: "{{ molecule_region }}", endpoint_url: "{{ molecule_aws }}"}
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}" # it has the libraries of the collections
    __kubectl: ["{{ slipway_state_dir }}/bin/kubectl", "--kubeconfig={{ eks_result.kubeconfig }}"]
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check the resources with the modules of amazon.aws
      ansible.builtin.import_tasks: tasks/witness.yml

    - name: Check the endpoint, the support status and the subnets
      ansible.builtin.assert:
        that:
          - eks_result.endpoint == kind_result.endpoint
          - eks_result.support.status == 'STANDARD_SUPPORT'
          - eks_result.subnets.private | length == 3
        fail_msg: "{{ eks_result | to_json }}"
        quiet: true

    - name: Check the permissions of the team
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python, 'molecule/eks/files/as_team.py', molecule_aws, 'Team'] + __kubectl + item.ask }}"
        chdir: "{{ slipway_project_dir }}"
      changed_when: false
      register: __allowed
      failed_when: __allowed.stdout | trim != item.answer
      loop:
        - {ask: [auth, can-i, create, deployments, --namespace, eks-verify], answer: "yes"}
        - {ask: [auth, can-i, create, deployments, --namespace, default], answer: "no"}
        - {ask: [auth, can-i, get, secrets, --namespace, default], answer: "no"}
        - {ask: [auth, can-i, list, pods, --namespace, eks-verify], answer: "yes"}
        - {ask: [auth, can-i, list, pods, --all-namespaces], answer: "no"}
      loop_control: {label: "{{ item.ask | join(' ') }}: {{ item.answer }}"}

    - name: Check that the caller is an administrator
      ansible.builtin.command:
        argv: "{{ __kubectl + ['auth', 'can-i', '*', '*'] }}"
      changed_when: false

    - name: Check that the kubeconfig holds no token and no key
      ansible.builtin.assert:
        that:
          - "'token:' not in __written and 'client-key' not in __written and 'exec:' in __written"
        quiet: true
      vars:
        __written: "{{ lookup('ansible.builtin.file', eks_result.kubeconfig) }}"

    - name: Check that pods on all nodes can share a volume
      block:
        - name: Create a claim
          ansible.builtin.command:
            argv: "{{ __kubectl + ['apply', '--filename=-'] }}"
            stdin: "{{ __claim | to_json }}"
          changed_when: true
          vars:
            __claim:
              apiVersion: v1
              kind: PersistentVolumeClaim
              metadata: {name: shared, namespace: default}
              spec:
                accessModes: [ReadWriteMany]
                storageClassName: "{{ eks_result.shared_storage_class }}"
                resources: {requests: {storage: 1Gi}}

        - name: Wait for its volume
          ansible.builtin.command:
            argv: "{{ __kubectl + ['wait', '--for=jsonpath={.status.phase}=Bound', 'persistentvolumeclaim/shared', '--timeout=30s'] }}"
          changed_when: false
      always:
        - name: Remove the claim
          ansible.builtin.command:
            argv: "{{ __kubectl + ['delete', 'persistentvolumeclaim/shared', '--ignore-not-found'] }}"
          changed_when: true

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: eks
          needs: []
          # The simulated AWS has only one real cluster, so the example changes that of the scenario.
          # tests/playbooks/test_eks.py runs it in an empty account.
          inputs:
            eks_name: "{{ eks_result.name }}"
            eks_environment: molecule
            eks_default_storage_class: false
            eks_shared_storage: true
          ask:
            - "{{ ansible_playbook_python }}"
            - "{{ playbook_dir }}/files/as_team.py"
            - "{{ molecule_aws }}"
            - Team
            - "{{ slipway_state_dir }}/bin/kubectl"
            - --kubeconfig=.slipway/demo/eks.kubeconfig
            - auth
            - can-i
            - create
            - deployments
            - --namespace=shop
          says: "^yes"
          undo:
            eks_endpoint_public_cidrs: []
            eks_access: [{principal_arn: "{{ molecule_team }}", role: developer, namespaces: [eks-verify]}]
          namespaces: [shop]

    - name: Remove the team's access
      tags: deep
      slipway.platform.eks_access_entry:
        cluster: "{{ eks_result.name }}"
        entries: [{principal_arn: "arn:aws:iam::{{ aws_account_id }}:role/Team"}]
        state: absent

    - name: Check that the team is refused
      tags: deep
      ansible.builtin.command:
        argv: "{{ [ansible_playbook_python, 'molecule/eks/files/as_team.py', molecule_aws, 'Team'] + __kubectl + __ask }}"
        chdir: "{{ slipway_project_dir }}"
      vars:
        __ask: [get, pods, --namespace, eks-verify]
      changed_when: false
      register: __refused
      until: __refused.rc != 0
      failed_when: "'Unauthorized' not in __refused.stderr"
      retries: 15
      delay: 1

    - name: Check that every AWS call was valid
      ansible.builtin.uri:
        url: "{{ molecule_aws }}/_simulator/violations"
        return_content: true
      register: __violations
      failed_when: __violations.json | length > 0
