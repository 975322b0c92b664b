---
# ansible-playbook playbooks/services.yml -i local --tags image,release
# Builds and releases the services of an environment that exists: site.yml without the cluster and its servers.
- name: Build and deploy the services
  ansible.builtin.import_playbook: site.yml
  vars:
    __only_stages: [build, deploy]
