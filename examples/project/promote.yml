---
# ansible-playbook promote.yml -i prod -e version=v1.4.0 [--check]
# ./slipway and the pipelines run this file, too. Add your own plays before or after the import.
- name: Promote a version from the previous environment
  ansible.builtin.import_playbook: slipway.platform.promote
