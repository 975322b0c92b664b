---
# The caller registers __swap: the result of backup_restore or backup_clone.
- name: Ask first, and swap
  when: not ansible_check_mode
  module_defaults:
    slipway.platform.backup_copy:
      site: "{{ lookup('slipway.platform.site') }}"
      name: "{{ __swap.name }}"
  block:
    - name: Ask first, and record the change
      ansible.builtin.import_tasks: consent.yml
      vars:
        __consent_action: "{{ __swap.change }}"
        __consent_always: true

    - name: Replace the live data, and keep it
      slipway.platform.backup_copy:
        step: swap
      register: __swapped

  always:
    - name: Remove the copy that was not wanted
      slipway.platform.backup_copy:
        step: drop
      when: __swapped is not defined
