---
- name: Take the Lease of the environment
  slipway.platform.lease:
    home: "{{ slipway.home }}"
    purpose: "{{ slipway.run.purpose }}"
    by: "{{ requester | default('') }}"
    wait: "{{ slipway_lease_wait | default(omit) }}"
    required: "{{ __slipway_lease_required | default(slipway.run.needs_lease) }}"
    take_over: "{{ take_over | default(false) }}"
  register: __slipway_lease

- name: Catch up with other runs
  ansible.builtin.include_tasks:
    file: "{{ __slipway_leased }}"
    apply: {tags: always}
  loop: "{{ __steps | slipway.platform.steps }}"
  loop_control: {loop_var: __slipway_leased}
  vars:
    __steps:
      - returned.yml: "{{ __slipway_lease.outdated and __slipway_score is not defined }}"
      - outdated.yml: "{{ __slipway_lease.outdated and __slipway_score is defined and not take_over | default(false) | bool }}"
      - waking.yml: "{{ __slipway_lease.asleep | length > 0 and slipway.run.asleep == 'wakes' }}"
