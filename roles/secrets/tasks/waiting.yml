---
- name: Ensure that no stored value stays on this machine
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __secrets_waiting }}"
