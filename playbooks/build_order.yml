---
# ansible-playbook playbooks/build_order.yml -i dev -e path=slipway-images
# Builds the images that build.yml has ordered in that folder. It needs no credentials, and reaches no environment.
- name: Build the ordered images
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Check the inventory
      ansible.builtin.import_tasks: tasks/preflight/inventory_only.yml

    - name: Build the ordered images
      slipway.platform.image_order:
        path: "{{ path }}"
        project_dir: "{{ slipway_project_dir }}"
