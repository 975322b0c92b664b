---
# For playbooks that change an existing environment. With slipway_reads, it takes no Lease.
# state/lease.yml sets __lease.
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Take the Lease, if the cluster did not answer in an earlier play
  ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
  when: __lease.held | default(none) is false and 'cluster_result' in slipway_needs

# Only the first play of a run needs these checks. They set __slipway_score.
- name: Check and lock the environment
  ansible.builtin.include_tasks: "{{ __tasks }}/preflight/existing.yml"
  when: __slipway_score is not defined
