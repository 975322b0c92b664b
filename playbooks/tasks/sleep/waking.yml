---
# Needs the Lease. Only sleep.yml and wake.yml fail if a workload does not start: any other run may be its repair.
# With __sleep_databases_only, it stops before the services; include it again after the release.
# A "night" is one period of sleep. vars.yml sets __sleep_options, and sleep/sign_sleep.yml sets __sleep_signed.
- name: Wake the environment
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.environment_sleep: "{{ __sleep_options }}"
  vars:
    __asked: "{{ slipway_stage in ['sleep', 'wake'] }}"
  block:
    - name: Start the RDS instance
      ansible.builtin.include_tasks: "{{ __tasks }}/sleep/rds_power.yml"
      vars:
        __rds_wanted: started
      when: slipway.sleep.rds | length > 0

    - name: Start the databases, the services and the scheduled jobs
      slipway.platform.environment_sleep:
        step: "{{ 'start_databases' if __sleep_databases_only is defined else 'start' }}"
      register: __sleep

    - name: Sign the end of the sleep, and attach it to the images
      ansible.builtin.import_tasks: "{{ __tasks }}/sleep/sign_sleep.yml"
      vars:
        __sleep_optional: true
      when: __sleep.nights | length > 0 and not ansible_check_mode

    - name: Unmute the alerts
      slipway.platform.environment_sleep:
        step: end
        notes: "{{ ([] if __asked else __sleep.problems) + ([__unsigned ~ __sleep_signed.msg] if __sleep_signed.msg is defined else []) }}"
      vars:
        __unsigned: "the end of the night is not signed, so a soak waits until `verify.yml` has run: "
      when: __sleep_databases_only is not defined

    - name: Check that everything has started
      ansible.builtin.fail:
        msg: "{{ slipway_environment }} is awake, but not everything has started:\n{{ __sleep.problems | join('\n') }}"
      when: __asked and __sleep.problems | length > 0
