---
- name: Put the environment to sleep
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.environment_sleep: "{{ __slipway_sleep }}"
  block:
    - name: Suspend the scheduled jobs, and wait for those that run
      slipway.platform.environment_sleep:
        step: begin
        by: "{{ requester | default('') }}"
        deadline: "{{ deadline | default(omit) }}"
        registries: ["{{ slipway.registry_access.host }}", "{{ promotion_to | default('') }}"]
      register: __sleep

    - name: Stop the time of the soak
      when: __sleep.nights | length > 0 and not ansible_check_mode
      block:
        - name: State the begin of the night at the images
          ansible.builtin.import_tasks: "{{ __tasks }}/sleep/sign_sleep.yml"
      rescue:
        - name: Resume the scheduled jobs
          slipway.platform.environment_sleep:
            step: "{{ item }}"
          loop: [start, end]

        - name: Stop, since a soak would count the night
          ansible.builtin.fail:
            msg: "{{ slipway_environment }} stays awake, since the night can't be signed for the soak: {{ __sleep_stated.msg | slipway.platform.printable }}"

    - name: Mute the alerts, and stop the services
      slipway.platform.environment_sleep:
        step: stop_services

    # The volumes keep the data, so a store that is away is no reason to stay awake.
    - name: Save what the services wrote last
      slipway.platform.backup_save:
        site: "{{ lookup('slipway.platform.site') }}"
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

    - name: Stop the instance of RDS
      ansible.builtin.include_tasks: "{{ __tasks }}/sleep/rds_power.yml"
      vars:
        __rds_wanted: stopped
      when: slipway.sleep.rds | length > 0
