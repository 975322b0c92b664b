---
# The roles of provision.yml. promote.yml runs them too, after its gates.
- name: Build images while a new cluster starts
  ansible.builtin.include_tasks: prefetch.yml
  when: cluster_provider == 'kind' and kind_result is not defined and not ansible_check_mode
  tags: kind

- name: Ensure the kind cluster
  ansible.builtin.import_tasks: kind.yml

- name: Ensure the EKS cluster
  ansible.builtin.include_tasks: eks.yml
  when: cluster_provider == 'eks'
  tags: eks

- name: Take the Lease of a cluster that did not answer before
  ansible.builtin.include_tasks:
    file: lease.yml
    apply: {tags: always}
  vars:
    __slipway_lease_required: "{{ slipway.run.uses_cluster }}"
  when: __slipway_lease.held | default(none) is false
  tags: always

- name: Look for absent data, now that the cluster answers
  ansible.builtin.import_tasks: absent_data.yml
  vars:
    __start_begins: true
  when: __slipway_start.again | default(false)
  tags: always

- name: Check that the cluster can take metrics and logs
  ansible.builtin.include_tasks:
    file: observability_cluster.yml
    apply: {tags: [ingress, observability]}
  when: cluster_provider != 'kind' and slipway.observed
  tags: [ingress, observability]

# Before anything is applied. A rebuild has no credentials yet; the role checks again.
- name: Check that the team's stack can be used
  ansible.builtin.include_tasks:
    file: observability_stack.yml
    apply: {tags: observability}
  when: slipway.stack.checked_first and slipway_stage != 'rebuild'
  tags: observability

- name: Bring back the secrets and records
  slipway.platform.backup_rebuild:
    step: records
  when: slipway_stage == 'rebuild'

- name: Ensure the backup store
  ansible.builtin.import_tasks: backup_store.yml

- name: Ensure the permissions on OpenShift
  ansible.builtin.import_tasks: openshift.yml

# A pod that ran before Istio would lose its connections when it joins.
- name: Ensure Istio before the gateway joins the mesh
  ansible.builtin.include_tasks:
    file: charts.yml
    apply: {tags: charts}
  vars:
    __slipway_charts_only: "{{ slipway.mesh.first }}"
  when: slipway.mesh.first | length > 0 and (slipway_stage == 'rebuild' or not (ingress_result | default({})).mesh | default(false))
  tags: charts

- name: Ensure the gateway
  ansible.builtin.import_tasks: ingress.yml

- name: Ensure the PostgreSQL databases
  ansible.builtin.import_tasks: postgres.yml

- name: Ensure the servers of other resources
  ansible.builtin.import_tasks: servers.yml

- name: Ensure the secrets
  ansible.builtin.import_tasks: secrets.yml

# Before the charts, because one of them may pull the services into the cluster.
- name: Bring back the data
  ansible.builtin.include_tasks: rebuild/data.yml
  when: slipway_stage == 'rebuild'

# Before observability, which looks for their autoscalers and monitors.
- name: Ensure the charts
  ansible.builtin.import_tasks: charts.yml

- name: Ensure the schedules of Velero
  ansible.builtin.import_tasks: velero.yml

- name: Ensure metrics, logs and alerts
  ansible.builtin.import_tasks: observability.yml

- name: Check the autoscalers
  ansible.builtin.import_tasks: autoscalers.yml
  tags: [charts, observability]
