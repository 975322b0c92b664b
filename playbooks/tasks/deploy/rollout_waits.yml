---
# The caller sets __waits: next_time and lines of the module rollout, and in check mode its summary.
- name: Show where the rollout stands
  ansible.builtin.debug:
    msg: "{{ __waits.lines + (__waits.summary | default([]) or [__resume]) }}"
  vars:
    __slipway_check_mode_message: true
    __resume: "to resume after {{ __waits.next_time }}, {{ __command }}"
    # rollout.yml would not record a promotion, so that must be repeated itself.
    __command: >-
      {{ 'repeat this command' if slipway_stage == 'promote'
         else 'run: ' ~ lookup('slipway.platform.playbook_command', 'rollout') }}

- name: Save the secrets and records
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_state.yml"
  when: slipway_stage != 'rollout'

- name: Stop until the rollout continues
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/not_yet.yml"
  vars:
    __next_time: "{{ __waits.next_time }}"
