---
# The decision of a person takes no lock: it must be quick, also while another run watches the rollout. That run follows it.
- name: Read the results of earlier runs
  ansible.builtin.import_tasks: returned.yml
  when: rollout is defined and slipway_state_dir is defined

- name: Begin the stage
  ansible.builtin.include_tasks: prepare.yml
  when: ingress_result is not defined
