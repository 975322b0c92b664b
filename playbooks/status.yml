---
# ansible-playbook playbooks/status.yml -i prod [-e strict=true] [-e parts=true]
# Shows the running versions, here and in promotion_environments, with time, author and health; the releases; rollouts and promotions that wait; the age
# of backups and drills; and, with parts=true, the resources of each role.
# With strict=true, the exit status is 2 unless all services are healthy and run the intended version, and no backup or drill is bad or unknown.
# The callback slipway.platform.report writes the same as a page: .slipway/<environment>/reports/status.html.
# tasks/state/read_results.yml sets __slipway_returned.
- name: Show the running versions
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: status
    __any_role: true
    slipway_reads: true
  tasks:
    - name: Check the inventory and the report, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/report.yml

    - name: Show the status
      slipway.platform.environment_status:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        state_backend: "{{ slipway.state_backend | default(omit, true) }}"
        directory: "{{ slipway_state_dir }}"
        ledger: "{{ __promotion.ledger }}"
        policy: "{{ __promotion.policy }}"
        environments: "{{ __promotion.environments }}"
        services: "{{ slipway_services }}"
        source: "{{ __promotion.from }}"
        destination: "{{ __promotion.to }}"
        ca_file: "{{ __promotion.ca_file }}"
        auth_file: "{{ __promotion.auth_file }}"
        gitops: "{{ slipway.gitops }}"
        server_namespaces: "{{ slipway.server_namespaces }}"
        asleep: "{{ __slipway_returned.asleep | length > 0 }}"
        limited: "{{ __slipway_returned.limited }}"
      register: __status

    - name: Say that unused data is unknown
      ansible.builtin.debug:
        msg: "unused databases and volumes are unknown: {{ __status.unused_unknown }}"
      when: __status.unused_unknown | length > 0

    - name: Show the resources of each role
      ansible.builtin.debug:
        msg: "{{ slipway.parts }}"
      when: parts | default(false) | bool
      vars: {__slipway_heading: The resources of each role}

    - name: Check that every service is healthy and runs the intended version
      ansible.builtin.assert:
        that: not __status.faults.services
        fail_msg: "{{ __status.faults.services }}"
        quiet: true
      when: strict | default(false) | bool

    - name: Check that the cluster runs what is committed
      ansible.builtin.assert:
        that: not __status.faults.committed
        fail_msg: "{{ __status.faults.committed }}"
        quiet: true
      when: strict | default(false) | bool

    - name: Check that no backup or drill is bad or unknown
      ansible.builtin.assert:
        that: not __status.faults.backups
        fail_msg: "{{ __status.faults.backups }}"
        quiet: true
      when: strict | default(false) | bool
