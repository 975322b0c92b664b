---
# For a run that has taken the Lease (__lease), and finds newer results or a sleeping environment.
# Once checks/score.yml has set __slipway_score, the run has used the results, and it is too late to read newer ones.
- name: Read the results that another run has left
  ansible.builtin.include_tasks: "{{ __tasks }}/state/read_results.yml"
  when: __lease.outdated and __slipway_score is not defined

- name: Stop if the run began with outdated results
  ansible.builtin.fail:
    msg: "the cluster of {{ slipway_environment }} answers now, and has newer results than this run began with: repeat this command"
  when: __lease.outdated and __slipway_score is defined and not take_over | default(false) | bool

- name: Wake the environment with the Lease
  ansible.builtin.include_tasks: "{{ __tasks }}/sleep/waking.yml"
  when:
    - __lease.asleep | length > 0
    - __if_asleep | default('') == 'wakes' and not resume | default(false) | bool
