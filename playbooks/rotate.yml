---
# ansible-playbook playbooks/rotate.yml -i local [-e service=hello]
# Replaces the database passwords of one or all services without a failed request. To complete an interrupted rotation, run the same command again.
- name: Rotate the database passwords
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: rotate
    __if_asleep: wakes
    slipway_needs: [cluster_result, postgres_result]
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Check that the secret store can take the new passwords
      ansible.builtin.import_tasks: tasks/operations/mirror_logins.yml

    - name: Rotate the passwords
      slipway.platform.postgres_rotate:
        kubeconfig: "{{ slipway.kubeconfig }}"
        namespace: "{{ postgres_result.psql.namespace }}"
        pod: "{{ postgres_result.psql.pod }}"
        store_namespace: "{{ slipway.namespaces.store }}"
        administrator: "{{ postgres_result.psql.administrator | default(omit) }}"
        services: "{{ [service] if service is defined else [] }}"
      register: __rotation

    - name: Give the secret store the new passwords
      ansible.builtin.import_tasks: tasks/operations/mirror_logins.yml

    - name: Show the logins in use
      ansible.builtin.debug:
        msg: >-
          {{ item.secret }}: {{ item.login }}, version {{ item.version }},
          {{ 'would get a new password' if ansible_check_mode else item.steps | join(', ') ~ ' in ' ~ item.seconds ~ ' s' }}
      loop: "{{ __rotation.rotated }}"
      loop_control:
        label: "{{ item.secret }}"
      vars: {__slipway_check_mode_message: true}

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
