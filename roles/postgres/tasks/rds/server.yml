---
- name: Ensure the security group admits only the nodes and the listed clients
  slipway.platform.security_group:
    vpc_id: "{{ postgres_network.vpc_id }}"
    security_groups:
      - name: "{{ postgres_name }}-database"
        description: The database {{ postgres_name }}
        ingress:
          - {ports: ["{{ __postgres_port }}"], sources: "{{ postgres_network.security_groups }}", description: nodes}
          - {ports: ["{{ __postgres_port }}"], sources: "{{ postgres_clients }}", description: clients}
        egress: []
    tags: "{{ postgres_tags }}"
    only_own: true
  register: __postgres_group

# Before the key: once that exists, a group without tags counts as one that RDS has created for this instance.
- name: Ensure the log groups and their retention
  slipway.platform.log_group:
    groups: "{{ __postgres_log_groups }}"
    tags: "{{ postgres_tags }}"
    only_own: true
  when: postgres_log_exports | length > 0

- name: Ensure the KMS key of the database
  slipway.platform.kms_key:
    keys:
      - {alias: "{{ postgres_name }}-database", description: "The database {{ postgres_name }} and the password of its master user", rotation: true}
    tags: "{{ postgres_tags }}"
    only_own: true
  register: __postgres_key
  when: postgres_kms_key | length == 0

- name: Ensure the KMS key of the backups in the standby region
  slipway.platform.kms_key:
    region: "{{ postgres_standby_region }}"
    keys:
      - {alias: "{{ postgres_name }}-database", description: "The database {{ postgres_name }} and the password of its master user", rotation: true}
    tags: "{{ postgres_tags }}"
    only_own: true
  register: __postgres_standby_key
  when: postgres_standby_region | length > 0

- name: Ensure the RDS instance
  slipway.platform.rds_instance:
    name: "{{ postgres_name }}"
    engine_version: "{{ postgres_version }}"
    upgrades: "{{ postgres_upgrades }}"
    instance_class: "{{ postgres_instance_class }}"
    storage_gib: "{{ postgres_storage_gib }}"
    max_storage_gib: "{{ postgres_max_storage_gib }}"
    multi_az: "{{ postgres_multi_az }}"
    kms_key: "{{ __postgres_kms_key }}"
    keep_kms_key: "{{ postgres_kms_key | length == 0 }}"
    snapshot: "{{ postgres_snapshot }}"
    replicate_backups: "{{ __postgres_replication if postgres_standby_region else omit }}"
    secret_kms_key: "{{ __postgres_kms_key }}"
    port: "{{ __postgres_port }}"
    parameters: "{{ __postgres_rds_parameters | combine(postgres_parameters) }}"
    backup_days: "{{ postgres_backup_days }}"
    backup_window: "{{ postgres_backup_window }}"
    maintenance_window: "{{ postgres_maintenance_window }}"
    deletion_protection: "{{ postgres_deletion_protection }}"
    log_exports: "{{ postgres_log_exports }}"
    subnets: "{{ postgres_network.subnets }}"
    security_groups: "{{ __postgres_group.security_groups.values() | list }}"
    apply_immediately: "{{ postgres_apply_immediately }}"
    tags: "{{ postgres_tags }}"
    timeout: "{{ postgres_rds_timeout }}"
    only_own: true
  register: __postgres_instance
