---
- name: Ensure the image with restic
  ansible.builtin.import_tasks: image.yml
