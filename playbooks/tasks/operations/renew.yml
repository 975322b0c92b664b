---
# Renews certificates, lets the roles install them, and checks from outside that they are served.
# vars/certificates.yml sets __certificates_renew and __certificates_renewal. state/lease.yml sets __lease.
- name: Wake the environment first
  ansible.builtin.include_tasks: "{{ __tasks }}/sleep/waking.yml"
  when: __lease.asleep | default('') | length > 0

- name: Note the certificates in use
  ansible.builtin.set_fact:
    __certificates_before: "{{ __certificates_renewal.ours }}"

- name: Show who renews each certificate
  ansible.builtin.debug:
    msg: "{{ __certificates_renewal.renewers }}"
  vars: {__slipway_heading: Who renews each certificate}

# First, since all later tasks use the API.
- name: Renew the certificates inside the cluster
  slipway.platform.kind_certificates:
    name: "{{ kind_result.name }}"
    kubeconfig: "{{ kind_result.kubeconfig }}"
    directory: "{{ slipway_state_dir }}/kind"
    renew: "{{ __certificates_renew }}"
  when: slipway.runs_cluster

- name: Renew the certificates of the registry and the databases
  slipway.platform.local_ca:
    path: "{{ slipway_state_dir }}/tls"
    certificates: "{{ slipway.certificates }}"
    renew: "{{ __certificates_renew }}"
  when: "'local' in [registry_provider, postgres_provider]"

# Only providers with certificates of the local CA: AWS and the operators of existing registries renew their own.
- name: Ensure the registry
  ansible.builtin.include_tasks: "{{ __tasks }}/registry.yml"
  when: registry_provider == 'local' and not slipway.guest_of

- name: Ensure the gateway
  ansible.builtin.include_tasks: "{{ __tasks }}/ingress.yml"
  vars:
    ingress_certificate_renew: "{{ __certificates_renew }}"
  when: ingress_provider == 'local'

- name: Ensure the PostgreSQL databases
  ansible.builtin.include_tasks: "{{ __tasks }}/postgres.yml"
  when: postgres_provider == 'local'

# Last, so that ACM gets the renewed files.
- name: Import the certificates into ACM
  slipway.platform.acm_certificate:
    region: "{{ item.region | default(slipway.aws.region) }}"
    profile: "{{ item.profile | default(slipway.aws.profile) }}"
    endpoint_url: "{{ item.endpoint_url | default(omit) }}"
    arn: "{{ item.arn | default(omit) }}"
    name: "{{ item.name | default(omit) }}"
    tags: "{{ item.tags | default(omit) }}"
    certificate_file: "{{ item.certificate_file | default(__held ~ '.crt') }}"
    key_file: "{{ item.key_file | default(__held ~ '.key') }}"
  vars:
    __held: "{{ slipway_state_dir }}/tls/{{ item.certificate | default('') }}"
  loop: "{{ certificates_acm | default([]) }}"
  loop_control:
    label: "{{ item.arn | default(item.name) }}"

- name: Save the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"

- name: Check that the new certificates are served
  slipway.platform.certificate_expiry_info:
    show: true
  register: __certificates_found
  until: ansible_check_mode or __certificates_renewal.stale | length == 0
  retries: 45
  delay: 2

- name: Show the certificates in use
  ansible.builtin.debug:
    msg: "{{ item.name }}: {{ __before[item.name] | default('nothing') }} before, {{ item.certificates[0].serial }} until {{ item.not_after }} now"
  vars:
    __before: "{{ dict(__certificates_before | map(attribute='name') | zip(__certificates_before | map(attribute='certificates.0.serial'))) }}"
  loop: "{{ __certificates_renewal.ours }}"
  loop_control:
    label: "{{ item.name | slipway.platform.printable }}"
  when: not ansible_check_mode

- name: Show the certificates that would be renewed
  ansible.builtin.debug:
    msg: "would renew {{ __chosen | map(attribute='name') | unique | join(', ') | slipway.platform.printable }}"
  vars:
    __slipway_check_mode_message: true
    __chosen: "{{ __certificates_renewal.ours if __certificates_renew == 'all' else __certificates_renewal.due }}"
  when: ansible_check_mode and __chosen | length > 0

- name: Save the secrets and records
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_state.yml"
