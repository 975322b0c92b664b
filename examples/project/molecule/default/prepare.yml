---
# If your services have own secrets, write values for the test into secrets.env beside this file, as NAME=value.
- name: Set the own secrets
  ansible.builtin.import_playbook: slipway.platform.secret
  vars:
    dotenv: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/secrets.env"
  when: dotenv is file
