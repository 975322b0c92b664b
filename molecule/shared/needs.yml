---
# Runs the roles that a scenario needs, in order; roles that already ran are skipped.
- name: Read the roles that this scenario needs
  ansible.builtin.include_vars:
    file: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/vars.yml"

- name: Run the needed role
  ansible.builtin.include_tasks: role.yml
  loop: "{{ molecule_needs | default([]) }}"
  loop_control:
    loop_var: molecule_role
  when: molecule_role ~ '_result' not in query('ansible.builtin.varnames', '_result$')
