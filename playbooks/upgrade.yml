---
# ansible-playbook slipway.platform.upgrade -i local [--check --diff] [-e commit=HASH]
#   -e owner=acme -e repository=shop [-e owner_id=123 -e repository_id=456]   the repository that the roles trust
#   -e downgrade=true   go back to the installed Slipway if the project has a newer one
# Replaces the project's outdated pipelines, scripts, policies and pins with those of the installed Slipway.
- name: Upgrade the generated files and the pins
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Check the inventory
      ansible.builtin.import_tasks: tasks/preflight/inventory_only.yml

    - name: Ensure the generated files and the pins
      slipway.platform.project:
        upgrade: true
        downgrade: "{{ downgrade | default(false) }}"
        path: "{{ slipway_project_dir }}"
        commit: "{{ commit | default('') | string }}"
        owner: "{{ owner | default('') | string }}"
        repository: "{{ repository | default('') | string }}"
        owner_id: "{{ owner_id | default('') | string }}"
        repository_id: "{{ repository_id | default('') | string }}"
