---
# ansible-playbook playbooks/access.yml -i prod [-e path=~/.kube/prod]
# Writes a kubeconfig for kubectl, with the namespace of the services. Changes nothing in the environment.
# ./slipway passes `door`: the file in which it caches how to reach the environment.
# tasks/checks/score.yml sets __slipway_score.
- name: Write a kubeconfig
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: access
  tasks:
    - name: Check that no setting is missing
      ansible.builtin.import_tasks: tasks/preflight/settings.yml

    - name: Read the names that only score.yaml has
      ansible.builtin.include_tasks: tasks/checks/score.yml
      when: door is defined and slipway_services | rejectattr('name', 'defined') | length > 0

    - name: Cache how ./slipway reaches the environment
      slipway.platform.inventory_cache:
        state_backend: "{{ slipway.state_backend }}"
        path: "{{ door }}"
        policy: "{{ __promotion.policy }}"
        services: "{{ __read | list or slipway_services | map(attribute='name') }}"
        files: "{{ __read.values() | map(attribute='file') }}"
        sources: "{{ slipway_services | selectattr('source', 'defined') | map(attribute='source') }}"
        project_dir: "{{ slipway_project_dir }}"
        promotion: "{{ __promotion }}"
        tools_namespace: "{{ slipway.namespaces.postgres }}"
      vars:
        __read: "{{ __slipway_score.services | default({}) }}"
      when: door is defined

    # ./slipway needs only the cache: its user may have a kubeconfig of their own.
    - name: End if only the cache is wanted
      ansible.builtin.meta: end_play
      when: door is defined

    - name: Write the kubeconfig
      slipway.platform.kubeconfig:
        state_backend: "{{ slipway.state_backend }}"
        path: "{{ path | default(slipway_state_dir ~ '/access.kubeconfig') }}"
      register: __access

    - name: Show how to use it
      ansible.builtin.debug:
        msg: "export KUBECONFIG={{ __access.path | quote }}"
