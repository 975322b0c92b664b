---
# Sets __lease. The play may set __if_asleep, __lease_purpose, and __lease_required: whether it fails if the
# cluster does not answer. slipway.state_backend is the place of the environment's state, which includes the Lease.
- name: Take the Lease of the environment
  slipway.platform.lease:
    state_backend: "{{ slipway.state_backend }}"
    purpose: "{{ __lease_purpose | default(slipway_stage) }}"
    by: "{{ requester | default('') }}"
    wait: "{{ slipway_lease_wait | default(omit) }}"
    required: "{{ __lease_required | default('cluster_result' in slipway_needs | default([])) }}"
    take_over: "{{ take_over | default(false) }}"
  register: __lease

- name: Catch up with another run, or with a sleep
  ansible.builtin.include_tasks: "{{ __tasks }}/state/catch_up.yml"
  when: __lease.asleep | length > 0 or __lease.outdated
