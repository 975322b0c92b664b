---
- name: Read the instance with amazon.aws
  amazon.aws.rds_instance_info:
    db_instance_identifier: slipway-molecule
  register: __witness_instance

- name: Read its security groups with amazon.aws
  amazon.aws.ec2_security_group_info:
    filters: {group-id: "{{ __witness_instance.instances[0].vpc_security_groups | map(attribute='vpc_security_group_id') }}"}
  register: __witness_groups

- name: Read its key with amazon.aws
  amazon.aws.kms_key_info:
    alias: slipway-molecule-database
  register: __witness_key

- name: Check that amazon.aws sees a private, encrypted instance with backups
  ansible.builtin.assert:
    that:
      - __instance.endpoint.address == postgres_aws_result.host
      - __instance.engine == 'postgres' and __instance.engine_version is match('17\.')
      - __instance.storage_encrypted and __instance.kms_key_id == __witness_key.kms_keys[0].key_arn
      - __instance.backup_retention_period == 7 and __instance.deletion_protection
      - not __instance.publicly_accessible and not __instance.multi_az
      - __instance.db_subnet_group.subnets | map(attribute='subnet_identifier') | sort == eks_result.subnets.private.values() | sort
      - __instance.tags['slipway:environment'] == 'molecule'
      - __admitted | map(attribute='from_port') == [5432] and __admitted | map(attribute='ip_ranges') == [[]]
      - __admitted[0].user_id_group_pairs | map(attribute='group_id') == [eks_result.security_group]
    quiet: true
  vars:
    __instance: "{{ __witness_instance.instances | first }}"
    __admitted: "{{ __witness_groups.security_groups | map(attribute='ip_permissions') | flatten }}"
