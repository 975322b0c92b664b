---
# ansible-playbook playbooks/failover.yml -i prod -e key=FILE [-e to=2026-12-01T10:00:00Z] [-e history=NAME] [-e confirm=prod] [--check]
# Rebuilds the environment in slipway_backups.standby.region, without a call to aws_region (docs/operate/restore.md). After an interruption, repeat the command.
- name: Switch to the standby region
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    slipway.platform.backup_region:
      environment: "{{ lookup('slipway.platform.backup_environment') }}"
      state_backend: "{{ slipway.state_backend }}"
      zones: "{{ eks_zones | default([]) }}"
  vars:
    slipway_stage: failover
  tasks:
    - name: Check that no setting is missing
      ansible.builtin.import_tasks: tasks/preflight/settings.yml
      vars:
        __further_checks:
          - that: "{{ service is not defined and resource is not defined and ansible_run_tags | list == ['all'] and ansible_skip_tags | length == 0 }}"
            otherwise: "a failover moves the whole environment: leave out --tags, --skip-tags, -e service and -e resource"
      tags: always

    - name: Take the settings of the standby region
      ansible.builtin.import_tasks: tasks/rebuild/standby.yml

    - name: Show what comes back
      slipway.platform.backup_region:
        step: plan
        to: "{{ to | default('') | string }}"
      register: __failover

    - name: Ask first, and leave the lost region
      when: __failover.change | length > 0 and not ansible_check_mode
      block:
        # The rebuild records the change, once it has a cluster.
        - name: Ask first
          ansible.builtin.import_tasks: tasks/operations/confirmation.yml
          vars:
            __confirmation_action: "{{ __failover.change }}"
            __confirmation_always: true
            __confirmation_records: false

        - name: Pass the answer on to the rebuild
          ansible.builtin.set_fact:
            confirm: "{{ slipway_environment }}"

        - name: Put aside the kubeconfig and the results of the lost region
          slipway.platform.backup_region:
            step: leave

- name: Rebuild the environment
  ansible.builtin.import_playbook: rebuild.yml

- name: Finish the failover
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - name: Choose the host that acts
      ansible.builtin.import_tasks: tasks/preflight/one_host.yml

    - name: Show what is left to do
      ansible.builtin.debug:
        msg:
          - "{{ slipway_environment }} runs in {{ aws_region }}. Commit these lines to its inventory; runs without them are refused:"
          - "  aws_region: {{ aws_region }}"
          - "  eks_zones: [{{ eks_zones | join(', ') }}]"
          - "Then name a new standby region, and stop the old services when their region returns: docs/operate/restore.md#the-region"
      when: not ansible_check_mode or __failover.change | length == 0
      vars: {__slipway_heading: What is left to do}
