---
# Stands for the steps of begin.yml and end.yml that a stage does not have. Ansible warns about an empty file.
- name: Do nothing
  block: []
