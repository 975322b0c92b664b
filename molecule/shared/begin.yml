---
# Runs the same steps as the playbooks do before the first role, so that the inputs of a scenario may use the playbooks' variables:
# the results of earlier roles, slipway.kubeconfig, __slipway_score, slipway.tls.
- name: Begin the stage
  ansible.builtin.include_tasks: ../../playbooks/tasks/preflight/full.yml
  vars:
    slipway_needs: []
    __first_check: {roles: "{{ slipway.roles }}", prerequisites: [services], mounts_backups: true}
    __applies_score: true
    slipway_reads: true # no Lease: the scenarios stop and replace their cluster

- name: Ensure the certificates of the local services
  slipway.platform.local_ca:
    path: "{{ slipway_state_dir }}/tls"
    certificates: "{{ slipway.certificates }}"
