---
- name: Build, provision and deploy the environment
  ansible.builtin.import_playbook: ../../site.yml
