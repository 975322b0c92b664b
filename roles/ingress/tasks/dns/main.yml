---
# __ingress_dns_on is true if external-dns manages the records. __ingress_dns_earlier is the key `dns` of the last run's
# result, or empty. __ingress_dns_has_role is true if the environment's own external-dns needs an IAM role.
# instance.yml explains `found`, `registry` and marks.
- name: Find the external-dns for the environment
  ansible.builtin.include_tasks: instance.yml
  when: __ingress_dns_on

# Before route53_record, which refuses records in the form that external-dns gives them.
- name: Remove the marks of the earlier external-dns
  slipway.platform.external_dns_records:
    state: released
    zone_id: "{{ __ingress_dns_earlier.zone_id }}"
    registry: "{{ __ingress_dns_earlier.registry }}"
    exclusive: "{{ not __ingress_dns_earlier.found }}"
    names: "{{ __ingress_hostnames }}"
    alias: "{{ __ingress_dns_alias }}"
    dual_stack: "{{ __ingress_aws.ip_address_type != 'ipv4' }}"
  when:
    - ingress_provider == 'aws' and __ingress_dns_earlier.zone_id | default('') | length > 0
    - not __ingress_dns_on or __ingress_dns_earlier.registry != __ingress_dns_instance.registry
  vars: {__slipway_deletes: true}

- name: Ensure the DNS records
  slipway.platform.route53_record:
    zone: "{{ ingress_aws.zone | default('') }}"
    zone_id: "{{ ingress_aws.zone_id | default('') }}"
    records: "{{ __ingress_aws_records }}"
    overwrite: "{{ __ingress_dns_overwrite }}"
  when: ingress_provider == 'aws' and ingress_records != 'keep' and not (__ingress_dns_on or __ingress_dns_manual)

- name: Ensure the records and the permissions of external-dns
  ansible.builtin.include_tasks: external.yml
  when: __ingress_dns_on

- name: Remove the permissions of the earlier external-dns
  ansible.builtin.include_tasks: revoke.yml
  when: __ingress_dns_earlier.role | default('') | length > 0 and not __ingress_dns_has_role
