---
# Begins a stage of site.yml. vars/site.yml sets __site_stages and __lease_required, state/lease.yml __lease.
- name: Begin the stage
  tags: always
  block:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.include_tasks: "{{ __tasks }}/preflight/site.yml"
      when: slipway_stage == __site_stages | first

    - name: Take the Lease, if the cluster did not answer in an earlier stage
      ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
      when: __lease.held | default(none) is false and __lease_required

    - name: Note the start time of the stage
      ansible.builtin.set_fact:
        __stages: "{{ __stages | default([]) + [{'name': slipway_stage, 'started': now().timestamp()}] }}"
