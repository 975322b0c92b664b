---
# ansible-playbook playbooks/run.yml -i prod -e service=hello -e "command='python manage.py check'" [-e process=worker] [-e deadline=600] [-e confirm=prod]
# Runs a command in a new pod with the release's image, variables and policies, and ends with the command's exit status.
# It takes no Lease, so that a long command keeps no release or rollback waiting.
- name: Run a one-off command
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    slipway.platform.one_off:
      kubeconfig: "{{ slipway.kubeconfig }}"
      namespace: "{{ slipway_namespace }}"
      service: "{{ service | default('') }}"
      process: "{{ process | default('') }}"
      command: "{{ command | default('') }}"
      deadline: "{{ deadline | default(omit) }}"
      tools: "{{ tools | default('') }}"
      tools_namespace: "{{ slipway.namespaces.postgres }}"
  vars:
    slipway_stage: run
    __any_role: true
    __if_asleep: stops # without the Lease, it can't wake the services
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    - name: Check the command and the service
      slipway.platform.one_off:
      check_mode: true
      changed_when: false
      register: __run

    - name: Ask first, and record the change
      ansible.builtin.import_tasks: tasks/operations/confirmation.yml
      vars:
        __confirmation_action: "{{ __run.change }}"

    - name: Run the command
      slipway.platform.one_off:
