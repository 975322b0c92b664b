---
# ansible-playbook promote.yml -i prod -e version=v1.4.0 [--check]
- name: Promote a version from the previous environment
  ansible.builtin.import_playbook: slipway.platform.promote
