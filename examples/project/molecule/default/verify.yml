---
# Add plays with your own checks below.
- name: Verify the services
  ansible.builtin.import_playbook: slipway.platform.verify
