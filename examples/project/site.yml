---
# ansible-playbook site.yml -i local [--check --diff] [--tags postgres]
- name: Build, provision and deploy the environment
  ansible.builtin.import_playbook: slipway.platform.site
