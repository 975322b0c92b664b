---
# The roles of provisioning, as site.yml has them. tests/unit/test_steps.py compares the lists.
- name: Ensure the kind cluster
  ansible.builtin.include_tasks: "{{ __tasks }}/kind.yml"
  when: slipway.runs_cluster

- name: Ensure the EKS cluster
  ansible.builtin.include_tasks: "{{ __tasks }}/eks.yml"
  when: cluster_provider == 'eks'

- name: Check that the cluster is ready for the other roles
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/cluster_ready.yml"

- name: Ensure the backup storage
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/backup_store.yml"
  when: slipway.backups | length > 0

- name: Ensure Istio before the gateway joins the mesh
  ansible.builtin.include_tasks: "{{ __tasks }}/charts.yml"
  vars: {__only_charts: "{{ slipway.mesh.first }}"}
  when: slipway.mesh.first | length > 0 and not ingress_result.mesh | default(false)

- name: Ensure the gateway
  ansible.builtin.import_tasks: "{{ __tasks }}/ingress.yml"

- name: Ensure the PostgreSQL databases
  ansible.builtin.import_tasks: "{{ __tasks }}/postgres.yml"

- name: Check the isolation of logins
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/logins.yml"
  when: slipway.logins_to_isolate | length > 0

- name: Ensure the other servers
  ansible.builtin.include_tasks: "{{ __tasks }}/{{ __server_type }}.yml"
  loop: "{{ slipway.servers }}"
  loop_control: {loop_var: __server_type}

- name: Ensure the secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/secrets.yml"

- name: Ensure the charts
  ansible.builtin.include_tasks: "{{ __tasks }}/charts.yml"
  when: slipway.conditions.has_charts

- name: Ensure the location and the schedules of Velero
  ansible.builtin.include_tasks: "{{ __tasks }}/provision/velero.yml"
  when: slipway.conditions.has_velero

- name: Ensure metrics, logs and alerts
  ansible.builtin.include_tasks: "{{ __tasks }}/observability.yml"
  when: slipway.conditions.has_observability

- name: Check the rules and the autoscalers
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/monitoring.yml"
