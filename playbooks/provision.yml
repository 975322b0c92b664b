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
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/opening/full.yml
      tags: always

  tasks:
    # That file lists the roles. promote.yml and rebuild.yml run it, too.
    - name: Ensure the cluster and its services
      ansible.builtin.import_tasks: tasks/provision/roles.yml

  post_tasks:
    - name: Save the results of the roles
      ansible.builtin.import_tasks: tasks/ending/save_results.yml
      tags: always

    - name: Record the applied settings
      ansible.builtin.import_tasks: tasks/ending/record_settings.yml
      tags: always

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/ending/save_state.yml
      when: __slipway_in_site is not defined # site.yml saves after its release
      tags: always
