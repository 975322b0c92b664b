---
# Import this after the checks and before the first change of data. The caller sets __confirmation_action, a phrase such
# as "load a dump into hello.db". With __confirmation_always, an environment without a policy asks too. With
# __confirmation_records set to false, the change is not recorded. vars.yml sets __promotion.
- name: Ask first, if the environment has a policy
  module_defaults:
    slipway.platform.consent:
      state_backend: "{{ slipway.state_backend }}"
      policy: "{{ __promotion.policy }}"
      change: "{{ __confirmation_action }}"
      always: "{{ __confirmation_always | default(false) }}"
      record: "{{ __confirmation_records | default(true) }}"
      by: "{{ requester | default('') }}"
  when: not ansible_check_mode
  block:
    - name: Look for a policy
      slipway.platform.consent:
      check_mode: true
      register: __confirmation

    - name: Ask for the name of the environment
      ansible.builtin.pause:
        prompt: "{{ __confirmation.question }}"
      register: __confirmation_asked
      when: __confirmation.question | length > 0 and confirm is not defined

    - name: Check the answer, and record the change
      slipway.platform.consent:
        answer: "{{ confirm | default(__confirmation_asked.user_input) | default('') | string }}"
      when: __confirmation.question | length > 0
