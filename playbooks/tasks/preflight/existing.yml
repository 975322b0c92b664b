---
# The checks for a playbook that works on an existing environment. The play names the results that it needs in
# slipway_needs. vars.yml sets __takes_lease.
- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
  when: slipway_state_dir is defined

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"

- name: Name the namespace that may read the metrics
  ansible.builtin.import_tasks: "{{ __tasks }}/state/scrapers.yml"

- name: Check that no failover has left this region
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/region.yml"
  when:
    - slipway.standby_region | length > 0 and 'cluster_result' in slipway_needs
    - not slipway_offline | default(false)

- name: Take the Lease
  ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
  when: __takes_lease

- name: Find the promoted services that stay at their version
  ansible.builtin.import_tasks: "{{ __tasks }}/state/find_promoted.yml"

- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"

- name: Check the host names of a shared cluster
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/guests.yml"
