---
# Runs a role with the inputs of its scenario (molecule/<role>/vars.yml) and saves its result for later roles, as the playbooks do. The result of a scenario
# <role>_aws is saved as <role>_aws_result, so that it does not replace that of the scenario <role>.
- name: Read the inputs of the role
  ansible.builtin.include_vars:
    file: "{{ slipway_project_dir }}/molecule/{{ molecule_role }}/vars.yml"

# The API server asks the simulated AWS to authenticate tokens, so it has to run before the cluster starts.
- name: Start the simulated AWS
  ansible.builtin.include_tasks: ../../simulator/rehearsal/aws.yml
  vars:
    rehearsal_world: "{{ molecule_world }}"
    rehearsal_network: "slipway-{{ slipway_environment }}"
    rehearsal_kubeconfig: "{{ slipway_state_dir }}/kubeconfig"
    rehearsal_volumes: "{{ slipway_state_dir }}/kind/volumes"
    rehearsal_account: "{{ aws_account_id }}"
    rehearsal_region: "{{ molecule_region }}"
    rehearsal_operator: "{{ molecule_operator }}"
    rehearsal_world_ports: {proxy: 5103}
  when: molecule_role == 'kind' and not ansible_check_mode # in check mode, it already runs

- name: Ensure the backup storage, as provision.yml does
  ansible.builtin.include_tasks: ../../playbooks/tasks/provision/backup_store.yml
  when: molecule_role == 'backup'

- name: Run the role
  ansible.builtin.include_role:
    name: "slipway.platform.{{ molecule_role | regex_replace('_aws$', '') }}"

- name: Create the account's fixtures
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - "{{ slipway_project_dir }}/molecule/shared/world.py"
      - "{{ molecule_world }}"
      - "{{ slipway_state_dir }}/kubeconfig"
      - "{{ aws_account_id }}"
      - "{{ molecule_region }}"
      - "{{ molecule_zone }}"
      - "{{ molecule_team }}"
  changed_when: false # changes the simulated AWS, not the environment
  when: molecule_role == 'kind'

- name: Save the result of the role
  ansible.builtin.include_tasks: ../../playbooks/tasks/finalize/save_results.yml
  vars:
    slipway_results: ["{{ molecule_role }}_result"]
    registry_aws_result: "{{ registry_result }}"
    postgres_aws_result: "{{ postgres_result }}"
    secrets_aws_result: "{{ secrets_result }}"
    ingress_aws_result: "{{ ingress_result }}"
