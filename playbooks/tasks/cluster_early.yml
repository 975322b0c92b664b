---
# The base images take about as long as the node image. Then the cluster starts, while the services are built.
- name: Build the base images
  ansible.builtin.import_tasks: image.yml
  vars: {__slipway_part: bases}

- name: Start the cluster
  ansible.builtin.import_tasks: kind.yml
  vars: {__slipway_part: start}

- name: Start building the images of the platform
  ansible.builtin.import_tasks: prefetch.yml

- name: Note that the cluster starts
  ansible.builtin.set_fact:
    __slipway_cluster_started: true
