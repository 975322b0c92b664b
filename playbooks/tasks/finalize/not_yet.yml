---
# Ends a run that can continue later. The caller sets __next_time. It has already printed the next steps, so the
# terminal shows no failure.
- name: Set the exit status of a run that continues later
  ansible.builtin.set_stats:
    data:
      slipway_exit_status: 75
      slipway_next_time: "{{ __next_time }}"

# A team's later plays would assume that the release is done, and only a failure stops them.
- name: End the run with status 75
  ansible.builtin.fail:
    msg: "not yet: this run can go on after {{ __next_time or 'the wait that is shown above' }}"
  vars:
    __slipway_waits: true
