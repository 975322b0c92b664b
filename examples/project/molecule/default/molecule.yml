---
# `molecule test` deploys the services of the environment local on a cluster of its own, checks them, and removes it.
prerun: false
dependency:
  enabled: false
ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    SLIPWAY_OUTPUT: ansible # molecule reads Ansible's list of tasks
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/local
        - --extra-vars=@${MOLECULE_SCENARIO_DIRECTORY}/settings.yml
scenario:
  test_sequence: [prepare, converge, idempotence, verify, destroy]
  converge_sequence: [prepare, converge]
  destroy_sequence: [destroy]
