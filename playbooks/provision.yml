---
# ansible-playbook playbooks/provision.yml -i local
# Second stage of site.yml: creates or updates the cluster, gateway, databases and other resources, secrets and observability.
- name: Provision the cluster and its services
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: provision
    slipway_results: [kind_result, eks_result, ingress_result, postgres_result, secrets_result, observability_result, charts_result, backup_result]
  pre_tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml
      tags: always

  tasks:
    - name: Ensure the cluster and its services
      ansible.builtin.import_tasks: tasks/provision.yml
      notify: Note that provisioning has changed something

    - name: Name the roles for --list-tasks
      ansible.builtin.import_tasks: "{{ 'tasks/listed/provision.yml' | slipway.platform.when_listed }}"

  handlers:
    - name: Note that provisioning has changed something
      ansible.builtin.set_fact:
        __slipway_repaired: true

  post_tasks:
    - name: End the stage
      ansible.builtin.import_tasks: tasks/end.yml
      tags: always
