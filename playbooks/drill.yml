---
# ansible-playbook playbooks/drill.yml -i prod [-e key=FILE] [-e deadline=600] [-e version=v1.4.0 [-e service=hello]]
# Restores all backups into a closed namespace, compares them with their source, starts the released services on them, and records the outcome.
# With a version, it then tries the candidates of that waiting promotion on the copies, for the gate tried.
# It takes no Lease, so that it keeps no release or rollback waiting.
# tasks/state/read_results.yml sets __slipway_returned.
- name: Prove the backups
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: drill
    __if_asleep: wakes
    slipway_needs: [cluster_result]
    slipway_reads: true
  module_defaults:
    slipway.platform.promotion_trial: "{{ __promotion.trial }}"
  pre_tasks:
    - name: Check everything, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Wake the environment, with the Lease
      when: __slipway_returned.asleep | length > 0
      block:
        - name: Take the Lease, and wake the environment
          ansible.builtin.import_tasks: tasks/state/lease.yml

        - name: Give the Lease back
          slipway.platform.lease:
            state_backend: "{{ slipway.state_backend }}"
            state: released

  tasks:
    - name: Check that a service comes with a version
      ansible.builtin.fail:
        msg: "the service only chooses among the waiting plans of a version: name that, too"
      when: service is defined and version is not defined

    - name: Check that the candidates may be tried, and copy their images
      slipway.platform.promotion_trial:
        version: "{{ version }}"
        service: "{{ service | default('') }}"
      register: __admitted
      when: version is defined

    - name: Restore, compare and start
      slipway.platform.backup_drill:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        state_backend: "{{ slipway.state_backend }}"
        namespace: "{{ slipway.namespaces.backup }}-drill"
        own_namespaces: "{{ slipway.namespaces.values() | list + slipway.charts | map(attribute='namespace') | list }}"
        candidates: "{{ __admitted.candidates | default({}) }}"
        timeout: "{{ deadline | default(omit) }}"
      register: __drill

    - name: Record the outcome
      ansible.builtin.import_tasks: tasks/operations/record_drill.yml
      when: not ansible_check_mode

    - name: Record the trial of the candidates
      slipway.platform.promotion_trial:
        outcome: "{{ __drill.trial }}"
      register: __tried
      when: __drill.trial | length > 0

    - name: Stop if a check has failed
      ansible.builtin.fail:
        msg: "the drill has failed, so do not rely on these backups:\n{{ __drill.report }}"
      when: __drill.report | length > 0

    - name: Stop unless the candidates have passed
      ansible.builtin.fail:
        msg: "{{ __tried.report }}"
      when: __tried.report | default('') | length > 0
