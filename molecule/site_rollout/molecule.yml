---
ansible:
  playbooks:
    prepare: prepare.yml
scenario:
  test_sequence:
    - create
    - side_effect prepare.yml
    - verify
    - destroy
