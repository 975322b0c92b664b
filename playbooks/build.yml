---
# ansible-playbook playbooks/build.yml -i local [-e tag=commit-1a2b3c4d5e6f]
# First stage of site.yml: starts the registry and pushes an image of every service. The images get the given tag, too, by which promote.yml finds them all.
- name: Build the images from source
  ansible.builtin.import_playbook: site.yml
  vars:
    __only_stages: [build]
