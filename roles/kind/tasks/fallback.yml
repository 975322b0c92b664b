---
- name: Ensure another node image
  ansible.builtin.import_tasks: node_image.yml

- name: Create the cluster with that image
  ansible.builtin.import_tasks: cluster.yml
