---
- name: Verify the registry from outside
  hosts: localhost
  gather_facts: false
  vars_files: [../../playbooks/vars.yml]
  vars:
    __ask:
      - "{{ ansible_playbook_python }}"
      - "{{ slipway_project_dir }}/molecule/registry/ask.py"
    __doors:
      - "{{ registry_result.host }}"
      - "localhost:{{ registry_pull_port }}"
      - "{{ registry_result.ca_file }}"
      - "{{ registry_result.auth_file }}"
      - "{{ registry_result.pull_secret_file }}"
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check who can read and who can write
      ansible.builtin.command:
        argv: "{{ __ask + ['write'] + __doors }}"
      environment: &collections
        PYTHONPATH: "{{ slipway_project_dir }}/collections"
      changed_when: false

    - name: Run the checks that begin each playbook
      tags: deep
      ansible.builtin.include_tasks: ../shared/begin.yml

    - name: Read the inputs of the role
      tags: deep
      ansible.builtin.include_vars:
        file: vars.yml

    - name: Remove the containers
      tags: deep
      ansible.builtin.include_role:
        name: slipway.platform.registry
      vars:
        registry_state: absent

    - name: Create the containers again
      tags: deep
      ansible.builtin.include_role:
        name: slipway.platform.registry

    - name: Check that images and credentials survive
      tags: deep
      ansible.builtin.command:
        argv: "{{ __ask + ['read'] + __doors }}"
      environment: *collections
      changed_when: false

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: registry
          needs: []
          inputs:
            registry_name: slipway-molecule-example-registry
            registry_network: slipway-molecule-example
            registry_port: 5105
            registry_pull_port: 5106
          ask: [curl, --silent, --noproxy, localhost, --cacert, .slipway/demo/tls/ca.crt, "https://localhost:5105/v2/"]
          says: UNAUTHORIZED
          undo: {registry_state: absent}
