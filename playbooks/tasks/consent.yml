---
# Import this after the checks and before the first change of data. The caller sets __consent_action, a phrase such as "load a dump into hello.db".
# With __consent_always, an environment without a policy asks too.
- name: Ask first, if the environment has a policy
  module_defaults:
    slipway.platform.consent:
      home: "{{ slipway.home }}"
      policy: "{{ __slipway_policy }}"
      change: "{{ __consent_action }}"
      always: "{{ __consent_always | default(false) }}"
      record: "{{ __consent_records | default(true) }}"
      by: "{{ requester | default('') }}"
  when: not ansible_check_mode
  block:
    - name: Look for a policy
      slipway.platform.consent:
      check_mode: true
      register: __consent

    - name: Ask for the name of the environment
      ansible.builtin.pause:
        prompt: "{{ __consent.question }}"
      register: __consent_asked
      when: __consent.question | length > 0 and confirm is not defined

    - name: Check the answer, and record the change
      slipway.platform.consent:
        answer: "{{ confirm | default(__consent_asked.user_input) | default('') | string }}"
      when: __consent.question | length > 0
