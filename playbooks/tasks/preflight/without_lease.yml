---
# For playbooks that take the Lease themselves, once they know that there is something to do.
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Read the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"
