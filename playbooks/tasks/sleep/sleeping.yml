---
# Stops the jobs, then the services, then the databases. A "night" is one period of sleep, at any time of day. It must
# not count as soak time, so its start is signed first. vars.yml sets __sleep_options, and sleep/sign_sleep.yml sets
# __sleep_signed.
- name: Put the environment to sleep
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.environment_sleep: "{{ __sleep_options }}"
  block:
    - name: Suspend the scheduled jobs, and wait for those that run
      slipway.platform.environment_sleep:
        step: begin
        by: "{{ requester | default('') }}"
        deadline: "{{ deadline | default(omit) }}"
        registries: ["{{ slipway.registry_access.host }}", "{{ promotion_to | default('') }}"]
      register: __sleep

    - name: Pause the soak
      when: __sleep.nights | length > 0 and not ansible_check_mode
      block:
        - name: Sign the start of the sleep, and attach it to the images
          ansible.builtin.import_tasks: "{{ __tasks }}/sleep/sign_sleep.yml"
      rescue:
        - name: Resume the scheduled jobs
          slipway.platform.environment_sleep:
            step: "{{ item }}"
          loop: [start, end]

        - name: Stop, since the sleep would count as soak time
          ansible.builtin.fail:
            msg: "{{ slipway_environment }} stays awake, since the night can't be signed for the soak: {{ __sleep_signed.msg | slipway.platform.printable }}"

    - name: Mute the alerts, and stop the services
      slipway.platform.environment_sleep:
        step: stop_services

    # The volumes keep the data, so unreachable backup storage is no reason to stay awake.
    - name: Save what the services wrote last
      slipway.platform.backup_save:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        point: sleep-{{ now(utc=true, fmt='%Y%m%d-%H%M%S') }}
        quick: true
      register: __sleep_saved
      failed_when: false
      when: slipway.backups | length > 0 and __sleep.phase != 'asleep' and not ansible_check_mode

    - name: Stop the databases and other servers
      slipway.platform.environment_sleep:
        step: stop_databases
        notes:
          - "{{ 'the backups lack the last changes until the environment wakes: ' ~ __sleep_saved.msg if __sleep_saved.msg is defined else '' }}"
          - "{{ slipway.sleep.note_on_alerts }}"

    - name: Stop the RDS instance
      ansible.builtin.include_tasks: "{{ __tasks }}/sleep/rds_power.yml"
      vars:
        __rds_wanted: stopped
      when: slipway.sleep.rds | length > 0
