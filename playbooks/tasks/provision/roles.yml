---
# The roles of provisioning, in their order. ../<role>.yml gives a role its inputs.
# A role of your own gets such a file and an entry here. Give its tag to both: an include does not pass it on.
# TAKES in _environment/model/needs.py makes the tag known to the first check.
- name: Start building the platform's images for a new cluster
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/prefetch.yml"
  when: cluster_provider == 'kind' and kind_result is not defined and not ansible_check_mode
  tags: always

- name: Ensure the kind cluster
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/kind.yml"
  when: slipway.runs_cluster
  tags: kind

- name: Ensure the EKS cluster
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/eks.yml"
  when: cluster_provider == 'eks'
  tags: eks

- name: Take the Lease and look for absent data, if the cluster did not answer before
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/late_lease.yml"
  when: __slipway_lease.held | default(none) is false or __slipway_start.again | default(false)
  tags: always

- name: Check that the cluster can take metrics and logs
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/observability_cluster.yml"
  when: cluster_provider != 'kind' and slipway.observed
  tags: [ingress, observability]

# Before anything is applied. A rebuild has no credentials yet; the role checks again.
- name: Check that the team's monitoring stack can be used
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/observability_stack.yml"
  when: slipway_stage != 'rebuild' and slipway.stack.checked_first
  tags: observability

- name: Bring back the secrets and records
  slipway.platform.backup_rebuild:
    step: records
  when: slipway_stage == 'rebuild'
  tags: always

# Before the roles with data, whose pods may wait for the storage's mount.
- name: Ensure the backup storage
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/backup_store.yml"
  when: slipway.backups | length > 0
  tags: backup

- name: Ensure that OpenShift admits the pods of the roles
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/openshift.yml"
  when: ingress_provider == 'openshift'
  tags: always

# A pod that ran before Istio would lose its connections when it joins.
- name: Ensure Istio before the gateway joins the mesh
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/charts.yml"
  vars:
    __slipway_charts_only: "{{ slipway.mesh.first }}"
  when:
    - slipway.mesh.first | length > 0
    - slipway_stage == 'rebuild' or not ingress_result.mesh | default(false)
  tags: charts

- name: Ensure the gateway
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/ingress.yml"
  tags: ingress

- name: Ensure the PostgreSQL databases
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/postgres.yml"
  tags: postgres

# The role postgres has built the image for the test's pods.
- name: Check that no pod can forge a login
  slipway.platform.network_policy_info:
    kubeconfig: "{{ slipway.kubeconfig }}"
    services: "{{ slipway.logins_to_isolate }}"
    image: "{{ slipway.tools }}"
    pull_secret_file: "{{ registry_result.pull_secret_file }}"
    patches: "{{ slipway.patches.roles.patches | default([]) }}"
  when: slipway.logins_to_isolate | length > 0
  tags: release

- name: Ensure the Redis instances
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/redis.yml"
  when: "'redis' in slipway.servers"
  tags: redis

- name: Ensure the MariaDB servers
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/mysql.yml"
  when: "'mysql' in slipway.servers"
  tags: mysql

- name: Ensure the RabbitMQ servers
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/amqp.yml"
  when: "'amqp' in slipway.servers"
  tags: amqp

- name: Ensure the object storages
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/s3.yml"
  when: "'s3' in slipway.servers"
  tags: s3

- name: Ensure the secrets
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/secrets.yml"
  tags: secrets

# Before the charts, because one of them may pull the services into the cluster.
- name: Bring back the data
  ansible.builtin.include_tasks:
    file: "{{ __slipway_playbooks }}/tasks/rebuild/data.yml"
    apply: {tags: always}
  when: slipway_stage == 'rebuild'
  tags: always

# Before observability, which looks for their autoscalers and monitors.
- name: Ensure the charts
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/charts.yml"
  when: slipway.conditions.has_charts
  tags: charts

- name: Ensure the location and the schedules of Velero
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/provision/velero.yml"
  when: slipway.conditions.has_velero
  tags: backup

- name: Ensure metrics, logs and alerts
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/observability.yml"
  when: slipway.conditions.has_observability
  tags: observability

- name: Name the rules that nothing evaluates
  slipway.platform.service_rules_info:
    services: "{{ __slipway_score.services }}"
  when: slipway.observability_profile == 'off'
  tags: observability

- name: Check the autoscalers
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/checks/autoscalers.yml"
  tags: [charts, observability]
