---
# ansible-playbook site.yml -i local [--check --diff] [--tags ingress]
# Creates or updates the whole environment. To run one role alone, give its name as the tag.
# An environment that has received a promotion keeps its promoted services. To release the checkout there, with a signed bypass: -e checkout=true
# To build and release one service, and keep the others as they run: -e deploy_service=SERVICE
# To run a migration that has completed before: -e migrate_again=SERVICE
- name: Build the images from source
  ansible.builtin.import_playbook: build.yml
  vars:
    __slipway_deploys: true

- name: Provision the cluster and its services
  ansible.builtin.import_playbook: provision.yml
  vars:
    __slipway_in_site: true

- name: Deploy the services
  ansible.builtin.import_playbook: deploy.yml
