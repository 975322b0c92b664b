---
# For playbooks that need all settings, but nothing of this machine. The caller may add __further_checks.
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Check the inventory
  slipway.platform.preflight:
    environment: "{{ slipway_environment }}"
    settings: "{{ slipway.missing }}"
    problems: "{{ lookup('slipway.platform.first_check').problems }}"
    checks: "{{ __further_checks | default([]) }}"
    inventory: true
