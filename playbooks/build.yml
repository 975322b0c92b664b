---
# ansible-playbook playbooks/build.yml -i local [-e tag=commit-1a2b3c4d5e6f]
# First stage of site.yml: starts the registry and pushes an image of every service. The images get the given tag, too, by which promote.yml finds them all.
- name: Build the images from source
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: build
    slipway_results: [registry_result, image_result]
  pre_tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml
      tags: always

    - name: Ensure the certificates of the local services
      slipway.platform.local_ca:
        path: "{{ slipway_state_dir }}/tls"
        certificates: "{{ slipway.certificates }}"
      tags: [registry, postgres, ingress]

  tasks:
    - name: Include the roles that the tags select
      ansible.builtin.include_tasks: "{{ __slipway_stage_step }}"
      loop: "{{ __steps | slipway.platform.steps }}"
      loop_control: {loop_var: __slipway_stage_step}
      vars:
        __steps:
          - tasks/node_image.yml: "{{ slipway.order.node_image }}"
          - tasks/registry.yml: "{{ not slipway.guest_of }}"
          - tasks/cluster_early.yml: "{{ slipway.order.cluster_early }}"
          - tasks/kept_images.yml: "{{ slipway.kept.all }}"
          - tasks/image.yml: "{{ slipway.has_step.image }}"
          - tasks/bypassed.yml: "{{ slipway.has_step.bypassed }}"
          - tasks/tagged.yml: "{{ tag is defined and not ansible_check_mode }}"
          - tasks/other_images.yml: "{{ deploy_service is defined }}"
      tags: always

    - name: Name the roles for --list-tasks
      ansible.builtin.import_tasks: "{{ 'tasks/listed/build.yml' | slipway.platform.when_listed }}"

  post_tasks:
    - name: End the stage
      ansible.builtin.import_tasks: tasks/end.yml
      tags: always
