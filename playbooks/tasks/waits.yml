---
# The caller sets __waits: next_time and lines of the module rollout.
- name: Show where the rollout stands
  ansible.builtin.debug:
    msg: "{{ __waits.lines + ['to resume after ' ~ __waits.next_time ~ ', ' ~ __command] }}"
  vars:
    # Only a promotion records itself.
    __command: "{{ 'repeat this command' if slipway_stage == 'promote' else 'run: ' ~ lookup('slipway.platform.playbook_command', 'rollout') }}"

- name: Set the exit status of a run that continues later
  ansible.builtin.set_stats:
    data:
      slipway_exit_status: 75
      slipway_next_time: "{{ __waits.next_time }}"

- name: Save the secrets and records
  ansible.builtin.import_tasks: save_state.yml
  when: slipway_stage != 'rollout'

- name: Stop until the rollout continues
  ansible.builtin.meta: end_play
