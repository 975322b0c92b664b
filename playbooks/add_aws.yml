---
# ansible-playbook slipway.platform.add_aws -i local [-e owner=acme -e repository=shop [-e owner_id=123 -e repository_id=456]]
# Adds dev, stage and prod with the services of local, and the pipelines, to a project that began with local alone. It only writes files.
- name: Add dev, stage, prod and the pipelines
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Check the inventory
      ansible.builtin.import_tasks: tasks/preflight/inventory_only.yml

    - name: Create the files of dev, stage, prod and the pipelines
      slipway.platform.project:
        environments: aws
        path: "{{ slipway_project_dir }}"
        service: "{{ slipway_namespace }}"
        services: "{{ slipway_services }}"
        owner: "{{ owner | default('') | string }}"
        repository: "{{ repository | default('') | string }}"
        owner_id: "{{ owner_id | default('') | string }}"
        repository_id: "{{ repository_id | default('') | string }}"
