---
# ansible-playbook playbooks/provision.yml -i local
# Second stage of site.yml: creates or updates the cluster, gateway, databases and other resources, secrets and observability.
- name: Provision the cluster and its services
  ansible.builtin.import_playbook: site.yml
  vars:
    __only_stages: [provision]
