---
- name: Remove the AWS resources
  when: postgres_provider == 'rds'
  block:
    - name: Check that postgres_name is set
      ansible.builtin.assert:
        that: postgres_name | length > 0
        fail_msg: "postgres_provider is rds: set postgres_name to the name of the instance"
        quiet: true

    - name: Remove the RDS instance
      slipway.platform.rds_instance:
        name: "{{ postgres_name }}"
        state: absent
        final_snapshot: "{{ postgres_keep_data }}"
        keep_automated_backups: "{{ postgres_keep_data }}"
        lift_deletion_protection: true
        timeout: "{{ postgres_rds_timeout }}"
        tags: &tags "{{ postgres_tags }}"
        only_own: true
      register: __postgres_removed
      vars: {__slipway_deletes: true}

    - name: Remove the security group
      slipway.platform.security_group:
        security_groups: [{name: "{{ postgres_name }}-database"}]
        tags: *tags
        state: absent
      vars: {__slipway_deletes: true}

    - name: Remove the logs
      slipway.platform.log_group:
        groups: "{{ __postgres_log_groups }}"
        state: absent
        tags: *tags
        only_own: true
      when: postgres_log_exports | length > 0
      vars: {__slipway_deletes: true}

    # Snapshots, backups and restored instances are unreadable without the key.
    - name: Schedule the deletion of the KMS key
      slipway.platform.kms_key:
        keys: [{alias: "{{ postgres_name }}-database"}]
        state: absent
        tags: *tags
        only_own: true
      when: not postgres_keep_data and postgres_kms_key | length == 0 and __postgres_removed.shared_with | length == 0
