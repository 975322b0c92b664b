---
# Runs after the role that creates the cluster, before any other role changes something in it.
# vars/site.yml sets __provisions_in_cluster, state/lease.yml sets __lease, checks/absent_data.yml sets
# __start, and rebuild/plan.yml sets __rebuild.
- name: Take the Lease, if the cluster did not answer before
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/state/lease.yml"
    apply: {tags: always}
  vars:
    __lease_required: "{{ __provisions_in_cluster | default(true) }}"
  when: __lease.held | default(none) is false
  tags: always

- name: Look for absent data
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/checks/absent_data.yml"
    apply: {tags: always}
  vars:
    __start_begins: true
  when: __start.again | default(false)
  tags: always

- name: Check that the cluster can take metrics and logs
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/observability_cluster.yml"
  when: cluster_provider != 'kind' and slipway.observed
  tags: [ingress, observability]

# A rebuild has no credentials yet; the role checks again.
- name: Check that the team's monitoring stack can be used
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/observability_stack.yml"
  when: __rebuild is not defined and slipway.stack.checked_first
  tags: observability

- name: Ensure that OpenShift admits the pods of the roles
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/openshift.yml"
  when: ingress_provider == 'openshift'
  tags: always
