---
# Sets __plan, and changes nothing but the plan's file. promote.yml sets __course: the steps that this promotion takes.
- name: Check the promotion against the environment
  ansible.builtin.assert:
    that: __mistakes | length == 0
    fail_msg: "{{ __mistakes | join('; ') }}"
    quiet: true
  vars:
    __mistakes: "{{ lookup('slipway.platform.promotion', 'mistakes') }}"

- name: Find the registry of a new environment
  ansible.builtin.include_tasks: "{{ __tasks }}/promote/find_registry.yml"
  when: registry_result is not defined

- name: Read the ledger
  ansible.builtin.import_tasks: "{{ __tasks }}/state/ledger.yml"

- name: Resolve the image digests
  slipway.platform.promotion_plan:
    show: false
    ask_gates: false
  module_defaults:
    slipway.platform.promotion_plan: "{{ lookup('slipway.platform.promotion', 'planning') }}"
  register: __plan

- name: Find out what the promotion would change
  ansible.builtin.include_tasks: "{{ __tasks }}/promote/preview.yml"
  when: __plan.built

# With the variable not_before, which ship sets, it first waits for the end of a soak.
- name: Plan the promotion and ask every gate
  slipway.platform.promotion_plan:
    details: "{{ ansible_diff_mode }}"
  module_defaults:
    slipway.platform.promotion_plan: "{{ lookup('slipway.platform.promotion', 'judging', infrastructure=__wanted) }}"
  vars:
    __wanted: "{{ lookup('slipway.platform.infrastructure') if __course.provisions else {} }}"
  register: __plan
