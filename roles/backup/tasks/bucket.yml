---
- name: Find out whether this run manages the bucket
  slipway.platform.backup_store:
    backups: "{{ backup_settings }}"
    state: checked
    new_store: "{{ backup_new_store }}"
  register: __backup_checked

# Object lock is always on, because the module can't turn it on later. Without a default retention it locks nothing.
- name: Ensure the bucket, with its lock and its policy
  amazon.aws.s3_bucket:
    name: "{{ __backup_checked.bucket.name }}"
    region: "{{ __backup_checked.bucket.region }}"
    profile: "{{ __backup_checked.bucket.profile }}"
    # The module refuses a profile together with the keys of the shell.
    access_key: "{{ '' if __backup_checked.bucket.profile else omit }}"
    secret_key: "{{ '' if __backup_checked.bucket.profile else omit }}"
    session_token: "{{ '' if __backup_checked.bucket.profile else omit }}"
    versioning: true
    object_lock_enabled: true
    object_lock_default_retention: "{{ __backup_checked.bucket.retention or omit }}"
    policy: "{{ __backup_checked.bucket.policy | to_json }}"
    public_access: {block_public_acls: true, block_public_policy: true, ignore_public_acls: true, restrict_public_buckets: true}
    tags: "{{ __backup_checked.bucket.tags }}"
    purge_tags: false
  when: __backup_checked.bucket | length > 0 and not ansible_check_mode
