---
# ansible-playbook site.yml -i local [--check --diff] [--tags postgres]
# ./slipway, the pipelines and molecule run this file, too. Add your own plays before or after the import.
- name: Build, provision and deploy the environment
  ansible.builtin.import_playbook: slipway.platform.site
