---
# For a new cluster. The whole role follows, and waits for the pods.
- name: Start the instances
  ansible.builtin.import_tasks: local.yml
  vars: {__redis_waits: false}
