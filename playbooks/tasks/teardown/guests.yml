---
# A guest is an environment that runs in the embedded cluster of another one, its host. A host removes its guests first;
# a guest that is removed alone asks first. vars/teardown.yml sets __teardown_alone and __teardown_purge.
- name: Read the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"

# Each has an inventory of its own, so it needs a run of its own. That saves its data and ends its soaks.
- name: Remove the other environments of the cluster
  ansible.builtin.command:
    argv: "{{ [ansible_playbook_python, '-m', 'ansible', 'playbook', playbook_dir ~ '/teardown.yml', '-i', item, '-e', __options | to_json] + __modes }}"
    chdir: "{{ slipway_project_dir }}"
  environment:
    ANSIBLE_CONFIG: "{{ ansible_config_file | default('', true) }}"
  vars:
    __slipway_deletes: true
    __options: {__teardown_with_host: true, slipway_purge: "{{ __teardown_purge }}", save: "{{ save | default(true) | bool }}"}
    __modes: "{{ ['--check'] if ansible_check_mode else [] }}"
  loop: "{{ slipway.guests.names | map('regex_replace', '^', inventory_dir | realpath | dirname ~ '/') | select('directory') }}"
  check_mode: false
  changed_when: true

- name: Check that an environment removed with its host is still a guest
  ansible.builtin.assert:
    that: slipway.guest_of | length > 0
    fail_msg: "{{ slipway_environment }} has no slipway_guest_of any more, so it was not removed with its former host: move its inventory away for this run"
    quiet: true
  when: __teardown_with_host is defined

- name: Ask first
  ansible.builtin.include_tasks: "{{ __tasks }}/operations/confirmation.yml"
  vars:
    __confirmation_action: remove the environment
  when: __teardown_alone
