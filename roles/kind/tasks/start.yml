---
# The whole role follows. It waits for this cluster, or creates it again and shows why that fails.
- name: Ensure the node image
  ansible.builtin.import_tasks: node_image.yml

- name: Start the cluster in the background
  ansible.builtin.import_tasks: cluster.yml
  vars: {__kind_async: 3600}
