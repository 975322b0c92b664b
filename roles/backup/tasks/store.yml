---
- name: Ensure the bucket
  ansible.builtin.include_tasks: bucket.yml
  when: (backup_settings.settings.store | default({}, true)).bucket is defined

# `history` is the backup chain to which the cluster writes from now on. If it is empty, the cluster keeps its own.
- name: Ensure the backup storage
  slipway.platform.backup_store:
    backups: "{{ backup_settings }}"
    history: "{{ backup_history }}"
    new_store: "{{ backup_new_store }}"
  register: __backup_store

- name: Return the role's result
  ansible.builtin.set_fact:
    backup_result: "{{ backup_result | default({}) | combine(__backup_of_store) }}"
