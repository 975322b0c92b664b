---
- name: Remove the shared cluster and registry
  ansible.builtin.import_playbook: ../../playbooks/teardown.yml
  vars:
    slipway_purge: true
    save: false # the scenarios leave servers without backups, and a killed run leaves a cluster that can't save

- name: Stop the simulated AWS
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Stop the simulator
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, simulator.rehearsal.process, stop, "{{ molecule_world }}"]
        chdir: "{{ slipway_project_dir }}"
      changed_when: true

    - name: Remove the backups, which teardown keeps
      ansible.builtin.file:
        path: "{{ slipway_project_dir }}/.slipway-backups/{{ item }}"
        state: absent
      loop: [molecule, molecule.key]

- name: Check that nothing is left
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Search the machine for leftovers
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ slipway_project_dir }}/molecule/shared/leftovers.py"
          - "slipway-{{ slipway_environment }}"
          - "{{ slipway_state_dir }}"
      changed_when: false
