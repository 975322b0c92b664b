---
# ansible-playbook certificates.yml -i local [-e renew=true]
- name: Check the certificates
  ansible.builtin.import_playbook: slipway.platform.certificates
