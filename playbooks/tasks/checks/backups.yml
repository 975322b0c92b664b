---
- name: Refuse data and images without backups
  ansible.builtin.fail:
    msg: "{{ slipway.unsaved }}"
  when: slipway.unsaved | length > 0
