---
# Sets __estimate, and prints it unless the caller sets __shows_estimate to false.
# checks/score.yml sets __slipway_score.
- name: Estimate the monthly cost on AWS
  slipway.platform.aws_estimate:
    environment: "{{ slipway_environment }}"
    region: "{{ aws_region }}"
    services: "{{ __slipway_score.services }}"
    pods: "{{ __own_pods | combine(slipway.server_pods) }}"
    cluster: "{{ __estimated_cluster if cluster_provider == 'eks' else omit }}"
    database: "{{ __estimated_database if postgres_provider == 'rds' else omit }}"
    load_balancer: "{{ (ingress_aws | default({})).scheme | default('internet-facing') if ingress_provider == 'aws' else 'none' }}"
    secrets: "{{ (slipway_secrets + __slipway_score.resources.secret) | length + (slipway.backups | length > 0) if secrets_provider == 'aws' else 0 }}"
    registry: "{{ registry_provider == 'ecr' }}"
    metrics: "{{ slipway.observability_profile != 'off' and slipway.observability_provider == 'aws' }}"
    awake_hours: "{{ slipway.sleep.awake_hours or omit }}"
    backups:
      bucket_region: "{{ '' if __backup_place.endpoint is defined else __backup_place.region | default('') }}"
      standby_region: "{{ slipway.standby_region }}"
    show: "{{ __shows_estimate | default(true) }}"
  register: __estimate
  vars:
    __backup_place: "{{ slipway.backups.settings.store | default({}, true) }}"
    __own_pods:
      gateway: "{{ ingress_replicas | default(2) if ingress_provider == 'local' else 0 }}"
      observability: "{{ slipway.observed | int }}"
      postgres: "{{ (postgres_provider == 'local') | int }}"
      postgres-exporter: "{{ (postgres_provider == 'local') | int }}"
      postgres-client: "{{ (postgres_provider == 'rds') | int }}"
      external-secrets: "{{ (secrets_provider == 'aws') | int }}"
    __estimated_cluster:
      version: "{{ eks_version | default(omit) }}"
      logs: "{{ eks_logs | default(omit) }}"
      zones: "{{ eks_zones }}"
      nat: "{{ slipway.estimated_cluster.nat }}"
      interface_endpoints: "{{ eks_interface_endpoints | default(omit) }}"
      nodes: "{{ eks_nodes | default(omit) }}"
      nodegroups: "{{ eks_nodegroups | default(omit) }}"
      addons: "{{ eks_addons | default(omit) }}"
      shared_as: "{{ slipway.estimated_cluster.shared_as }}"
    __estimated_database:
      instance_class: "{{ postgres_instance_class | default(omit) }}"
      multi_az: "{{ postgres_multi_az | default(omit) }}"
      storage_gib: "{{ postgres_storage_gib | default(omit) }}"
      kms_key: "{{ postgres_kms_key | default(omit) }}"
