---
# Ends the run if a gate denies or defers the promotion, and stores a plan that may pass later.
# promote.yml sets __course, promote/plan.yml sets __plan, and vars.yml sets __promotion.
- name: Store the plan in the environment while it may still pass
  slipway.platform.promotion_waiting:
    keep: "{{ __promotion.plan_file }}"
  register: __stored_plan
  when: __course.keeps_plan

# The plan has named the next steps, so the terminal shows no failure.
- name: End with status 2 while the promotion waits for people or other jobs
  ansible.builtin.fail:
    msg: "{{ __course.causes }}"
  vars:
    __slipway_waits: true
  when: __plan.outcome == 'deny' and __plan.waits

- name: Fail if a gate denies the promotion
  ansible.builtin.fail:
    msg: "{{ __course.causes }}"
  when: __plan.outcome == 'deny'

# A schedule asks every few minutes, and only the verdicts differ.
- name: Save the waiting plan
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_state.yml"
  when:
    - __plan.outcome == 'defer' and not ansible_check_mode
    - __ledger is changed or not __stored_plan.is_known | default(false)

- name: Stop if a gate defers the promotion
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/not_yet.yml"
  vars:
    __next_time: "{{ __plan.next_time }}"
  when: __plan.outcome == 'defer'

- name: Stop in check mode
  ansible.builtin.meta: end_play
  when: ansible_check_mode
