---
# ansible-playbook playbooks/guests.yml -i local
# Prepares the embedded cluster for local-stage and local-prod: their inventories, their keys, and their domains at the gateway.
# `./slipway local add-prod` runs it, and then provisions both (docs/start/production.md).
# These two are "guests": environments that run in the cluster of another one, their "host".
- name: Prepare the cluster for local-stage and local-prod
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: guests
    __if_asleep: wakes
    __first_check: {further_roles: [ingress]}
    __save_required: false
    slipway_needs: [kind_result, registry_result, ingress_result]
    slipway_results: [guests_result, ingress_result]
  tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Ensure the inventories and keys
      slipway.platform.guests:
        project_dir: "{{ slipway_project_dir }}"
        environment: "{{ slipway_environment }}"
        namespace: "{{ slipway_namespace }}"
        domain: "{{ slipway_domain }}"
      register: __guests

    - name: Note the guests
      ansible.builtin.set_fact:
        guests_result: "{{ __guests.guests }}"

    - name: Ensure that the gateway forwards their domains
      ansible.builtin.include_tasks: tasks/ingress.yml

    - name: Save the results of the roles
      ansible.builtin.import_tasks: tasks/finalize/save_results.yml

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
