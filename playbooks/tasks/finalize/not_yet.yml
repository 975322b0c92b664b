---
# The caller sets __next_time, and has named the next steps, so the terminal shows no failure.
- name: Set the exit status of a run that continues later
  ansible.builtin.set_stats:
    data:
      slipway_exit_status: 75
      slipway_next_time: "{{ __next_time }}"

# Only a failure keeps a team's later plays from running, which take the release for done.
- name: End the run with status 75
  ansible.builtin.fail:
    msg: "not yet: this run can go on after {{ __next_time or 'the wait that is shown above' }}"
  vars:
    __slipway_waits: true
