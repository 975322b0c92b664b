---
# The roles of provision.yml. promote.yml runs them too, after its gates. Each file has the tags of its role.
- name: Include the roles that the tags select
  ansible.builtin.include_tasks: "{{ __slipway_role }}"
  loop: "{{ __steps | slipway.platform.steps }}"
  loop_control: {loop_var: __slipway_role}
  vars:
    __steps:
      - release_first.yml: "{{ slipway.order.release_first }}"
      - prefetch.yml: "{{ slipway.order.prefetch }}"
      - "{{ slipway.steps.cluster }}"
      - late_lease.yml: "{{ __slipway_lease.held | default(none) is false or __slipway_start.again | default(false) }}"
      - observability_cluster.yml: "{{ slipway.has_step.observability_cluster }}"
      # Before anything is applied. A rebuild has no credentials yet; the role checks again.
      - observability_stack.yml: "{{ slipway.has_step.observability_stack }}"
      - rebuild/records.yml: "{{ slipway.opening.rebuilds }}"
      # Before the roles with data, whose pods may wait for the store's mount.
      - backup_store.yml: "{{ slipway.backups | length > 0 }}"
      - openshift.yml: "{{ slipway.has_step.openshift }}"
      - mesh_first.yml: "{{ slipway.has_step.mesh_first }}"
      - "{{ slipway.steps.gateway_and_postgres }}"
      - "{{ slipway.steps.servers }}"
      - "{{ slipway.steps.secrets }}"
      # Before the charts, because one of them may pull the services into the cluster.
      - rebuild/data.yml: "{{ slipway.opening.rebuilds }}"
      # Before observability, which looks for their autoscalers and monitors.
      - "{{ slipway.steps.charts }}"
      - "{{ slipway.steps.velero }}"
      - "{{ slipway.steps.observability }}"
  tags: always

- name: Check the autoscalers
  ansible.builtin.import_tasks: autoscalers.yml
  tags: [charts, observability]
