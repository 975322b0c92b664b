---
# The checks of site.yml before its first change. vars/site.yml sets the variables __site_*, such as __site_roles: the
# roles that will run. vars.yml sets __refuses_questions and __takes_lease.
- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
  when: slipway_state_dir is defined and not slipway.state_is_forbidden

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"
  vars:
    __first_check:
      roles: "{{ __site_roles }}"
      prerequisites: [cluster, account_switches, account, company, backups, later_source, keys, services]
      names_unused: true
      refuses_questions: "{{ __refuses_questions }}"
      mounts_backups: "{{ 'provision' in __site_stages }}"

- name: End a check that can't read the state
  ansible.builtin.include_tasks: "{{ __tasks }}/preflight/without_state.yml"
  when: slipway.state_is_forbidden

- name: Name the namespace that may read the metrics
  ansible.builtin.import_tasks: "{{ __tasks }}/state/scrapers.yml"

- name: Check that no failover has left this region
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/region.yml"
  vars: {__provisions: "{{ slipway_stage != 'deploy' }}"}
  when: slipway.standby_region | length > 0 and __site_in_cluster | length > 0

- name: Take the Lease
  ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
  when: __takes_lease

# A run that only builds or provisions prepares a later promotion, so it works from the checkout.
- name: Find the promoted services that stay at their version
  ansible.builtin.import_tasks: "{{ __tasks }}/state/find_promoted.yml"
  vars:
    __keeps_promoted: >-
      {{ slipway_stage == 'deploy' or ('deploy' in __site_stages and 'release' not in ansible_skip_tags) }}

# Before the check of the secrets, whose values may be among the absent data.
- name: Look for absent data
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/absent_data.yml"
  when: __site_in_cluster | difference(['ingress', 'observability']) | length > 0

- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"

- name: Check that the backups cover data and images
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/backups.yml"
  when: __site_stages != ['build']

- name: Check the host names of a shared cluster
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/guests.yml"

- name: Check the images that services name
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/ready_images.yml"
  when: "'image' in __site_roles or 'release' in __site_roles"

- name: Check that the team's own certificate fits the host names
  slipway.platform.gateway_certificate_info:
    hostnames: "{{ slipway.hosts }}"
    files: "{{ slipway.own_certificate.files }}"
    acm: "{{ slipway.own_certificate.acm }}"
  when: "'ingress' in __site_roles and slipway.own_certificate | length > 0"

# A cluster that pulls its state may be out of reach of a release.
- name: Check the team's gateway
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/gateway.yml"
  when:
    - ingress_provider == 'existing'
    - "'ingress' in __site_roles or ('release' in __site_roles and not slipway.gitops)"

- name: Check the values of the secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/secret_values.yml"
  vars: {__with_listed: "{{ 'secrets' in __site_roles }}"}
  when: "'secrets' in __site_roles or 'release' in __site_roles"

- name: Check the backup storage and its key
  slipway.platform.backup_store:
    backups: "{{ slipway.backups }}"
    state: checked
    new_store: "{{ new_store | default(false) }}"
  when: "'backup' in __site_roles and slipway.backups | length > 0"

- name: Check the routes and names on AWS, and estimate the cost
  ansible.builtin.include_tasks: "{{ __tasks }}/preflight/site_on_aws.yml"
  when: slipway.on_aws
