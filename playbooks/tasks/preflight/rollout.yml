---
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

# The decision of a person takes no lock: it must be quick, also while another run watches the rollout. That run follows it.
- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
  when: rollout is defined and slipway_state_dir is defined

- name: Check everything, take the Lease, and read the services
  ansible.builtin.include_tasks: "{{ __tasks }}/preflight/full.yml"
  when: ingress_result is not defined
