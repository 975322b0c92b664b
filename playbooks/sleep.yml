---
# ansible-playbook playbooks/sleep.yml -i dev [-e deadline=600] [-e scheduled=true]
# Stops the services, their scheduled jobs and their databases, and mutes the alerts (docs/operate/costs.md).
# All data stays. deadline: seconds to wait for jobs.
# With scheduled=true it follows the hours in slipway_sleep instead: it stops the environment, wakes it, or does nothing.
# Exit status: 75 if a rollout, a job or another run has not ended.
- name: Put the environment to sleep
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: sleep
    slipway_needs: [cluster_result]
    __scheduled: "{{ scheduled | default(false) | string | lower in ['true', 'yes'] }}"
  pre_tasks:
    - name: Read the results of the roles, and check inventory and machine
      ansible.builtin.import_tasks: tasks/preflight/without_lease.yml

    - name: Check the options of the sleep
      ansible.builtin.assert:
        that: item.that
        fail_msg: "{{ item.otherwise }}"
        quiet: true
      loop:
        - that: "{{ scheduled | default(false) | string | lower in ['true', 'yes', 'false', 'no'] }}"
          otherwise: "write -e scheduled=true, or leave it out"
        - that: "{{ slipway.sleep.allowed or __scheduled }}"
          otherwise: "{{ slipway_environment }} may not sleep, so nothing was changed: to allow it, write slipway_sleep: {allowed: true} in its inventory"
      loop_control:
        label: "{{ item.that }}"

    # First without the Lease, since most runs of a schedule have nothing to do.
    - name: Check the sleep schedule
      slipway.platform.environment_sleep: &hours
        state_backend: "{{ slipway.state_backend }}"
        setting: "{{ slipway.sleep.options.setting }}"
      register: __sleep_hours
      when: __scheduled

    - name: Stop if the schedule has nothing to do
      ansible.builtin.meta: end_play
      when: __scheduled and not __sleep_hours.due

    - name: Take the Lease
      ansible.builtin.import_tasks: tasks/state/lease.yml
      when: not ansible_check_mode

    - name: Check the schedule again, since another run may have come first
      slipway.platform.environment_sleep: *hours
      register: __sleep_hours
      when: __scheduled

  tasks:
    - name: Put the environment to sleep
      ansible.builtin.include_tasks: tasks/sleep/sleeping.yml
      when: __sleep_hours.due | default('sleep') == 'sleep'

    - name: Wake the environment
      ansible.builtin.include_tasks: tasks/sleep/waking.yml
      when: __sleep_hours.due | default('') == 'wake'
