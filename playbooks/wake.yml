---
# ansible-playbook playbooks/wake.yml -i dev
# Starts the databases, services and scheduled jobs that sleep.yml has stopped, and waits until they are ready. Changes nothing if the environment is awake.
# tasks/state/lease.yml sets __lease, and tasks/state/read_results.yml sets __slipway_returned.
- name: Wake the environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: wake
    slipway_needs: [cluster_result]
  pre_tasks:
    - name: Read the results of the roles, and check inventory and machine
      ansible.builtin.import_tasks: tasks/preflight/without_lease.yml

    - name: Take the Lease
      ansible.builtin.import_tasks: tasks/state/lease.yml
      when: not ansible_check_mode

  tasks:
    - name: Wake the environment
      ansible.builtin.include_tasks: tasks/sleep/waking.yml
      when: __lease.asleep | default(__slipway_returned.asleep) | length > 0
