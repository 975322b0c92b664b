---
# Stands for an import that this run does not need. Ansible warns about an empty file.
- name: Do nothing
  block: []
