---
# ansible-playbook playbooks/deploy.yml -i local
# Last stage of site.yml: releases the services and shows a summary.
- name: Deploy the services
  ansible.builtin.import_playbook: site.yml
  vars:
    __only_stages: [deploy]
