---
- name: Check that registry_repositories is set
  ansible.builtin.assert:
    that: registry_repositories | length > 0
    fail_msg: "registry_provider is ecr: set registry_repositories to the names of the images, since ECR only accepts images of existing repositories"
    quiet: true

- name: Read the AWS account
  slipway.platform.aws_account_info:
  register: __registry_account

- name: Ensure the repositories are {{ registry_state }}
  slipway.platform.ecr_repository:
    repositories: "{{ __registry_repositories }}"
    pull_through: "{{ registry_pull_through }}"
    state: "{{ registry_state }}"
    force: "{{ registry_purge }}"
    keep_images: "{{ not registry_purge }}"
    tags: "{{ registry_tags }}"
    only_own: true
    # It expires untagged manifests, such as signatures. A rollback may need those of a removed service.
    retired_rules: ["replaced attestations, and the parts of expired images"]

- name: Return the role's result
  ansible.builtin.set_fact:
    registry_result:
      provider: ecr
      host: "{{ __registry_account.account_id }}.dkr.ecr.{{ __registry_account.region }}.{{ __registry_suffix[__registry_account.partition] }}"
      ca_file: ""
      auth_file: ""
      pull_secret_file: ""
      node_host: {}
      data_dir: ""
      # Amazon renews the certificate of the host, so there is none to monitor.
      certificates: {}
