---
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Check that Slipway created the cluster
  ansible.builtin.assert:
    that: cluster_provider in ['kind', 'eks']
    fail_msg: >-
      environment {{ slipway_environment }} runs on a cluster that Slipway did not create (cluster_provider is {{ cluster_provider }});
      nothing was removed. To uninstall it, delete its namespaces with kubectl (docs/start/limitations.md)
    quiet: true

- name: Lock the environment
  slipway.platform.preflight:
    environment: "{{ slipway_environment }}"
    root: "{{ cluster_provider == 'kind' }}"
    settings: "{{ slipway.missing }}"
    problems: "{{ __derived.problems }}"
    inventory: true
    aws: "{{ (__derived.aws | combine({'kubeconfig': ''})) if slipway.on_aws else omit }}"
    lock: "{{ '/run/slipway/' ~ slipway.local_name ~ '.lock' if cluster_provider == 'kind' else omit }}"
  vars:
    __derived: "{{ lookup('slipway.platform.first_check') }}"

- name: Check the region
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/region.yml"
  when: cluster_provider == 'eks' and slipway.backups | length > 0

- name: Take the Lease of the embedded cluster, if it answers
  slipway.platform.lease:
    state_backend: "{{ slipway.state_backend }}"
    purpose: teardown
    wait: "{{ slipway_lease_wait | default(omit) }}"
    required: false
  when: cluster_provider == 'kind' and not ansible_check_mode
