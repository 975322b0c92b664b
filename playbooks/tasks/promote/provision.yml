---
# After every gate has allowed the promotion: site.yml without building and releasing the services.
- name: Check that this machine can provision
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"
  vars:
    __first_check:
      roles: "{{ __applied_roles }}"
      further_roles: [release]
      prerequisites: [cluster, account_switches, account, backups]
      mounts_backups: true
      may_take_over: "{{ __rolls_back }}"

- name: Look for absent data
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/absent_data.yml"

- name: Find out whether provisioning is needed
  ansible.builtin.import_tasks: "{{ __tasks }}/provision/shortcut.yml"

- name: Provision the environment
  ansible.builtin.include_tasks: "{{ __tasks }}/promote/provision_all.yml"
  when: not __provisioning.left_out | default(false)

# The release may fail after it has used them. A new secret changes a result.
- name: Save the new secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_state.yml"
  when: __stored_results is changed # noqa: no-handler
