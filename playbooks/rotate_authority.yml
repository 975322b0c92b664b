---
# ansible-playbook playbooks/rotate_authority.yml -i local [-e steps=begin | -e steps=switch,end]
# Replaces the environment's certificate authority without a failed request: trusts both (begin), signs with the new one (switch), removes the old one (end).
# If clients outside have a copy of ca.crt, run the step begin alone, update their copies, then run the other two.
# To complete an interrupted rotation, run the same command again.
# tasks/operations/rotate_ca.yml sets __rotated_ca.
- name: Rotate the certificate authority
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: authority
    __if_asleep: wakes
    __first_check: {further_roles: [registry, kind, ingress, postgres, secrets, release], on_nodes: true}
    slipway_needs: [cluster_result, registry_result, ingress_result, postgres_result, secrets_result, release_result]
    slipway_results: [registry_result, kind_result, ingress_result, postgres_result, secrets_result, release_result]
    __all_steps: [begin, switch, end]
    __steps: "{{ (steps | default(__all_steps | join(','))).split(',') }}"
    # Services keep their running images.
    release_images: "{{ __running.images | combine(slipway.kept.images) }}"
    release_imported: "{{ __imported.references | default({}) | combine(slipway.kept.imported) }}"
    release_services: "{{ slipway.services | selectattr('name', 'in', __running.services) }}"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Check the steps
      ansible.builtin.assert:
        that: __steps == __all_steps | select('in', __steps) | list
        fail_msg: "steps is {{ steps | default('') }}: write one or more of {{ __all_steps | join(',') }}, in this order"
        quiet: true

    - name: Read the running release
      slipway.platform.release_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        name: "{{ slipway_namespace }}"
        namespace: "{{ slipway_namespace }}"
      register: __running

    - name: Find the images that services name by tag
      slipway.platform.image_import:
        images: "{{ slipway.tagged }}"
        registry: "{{ slipway.registry_access.host }}"
        copied_from: "{{ slipway.registry_access.host }}"
        lock: "{{ slipway.images_lock }}"
        ca_file: "{{ slipway.registry_access.ca_file }}"
        auth_file: "{{ slipway.registry_access.auth_file }}"
        aws_profile: "{{ slipway.aws.profile }}"
      register: __imported
      check_mode: true
      when: slipway.tagged | length > 0

  tasks:
    - name: Run the steps in order
      ansible.builtin.include_tasks: tasks/operations/rotate_ca.yml
      loop: "{{ __steps }}"
      loop_control:
        loop_var: __step

    - name: Show the current certificate authority
      ansible.builtin.debug:
        msg: "{{ __rotated_ca.ca_file }}: serial {{ __rotated_ca.authority.serial }}, until {{ __rotated_ca.authority.not_after }}"

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
