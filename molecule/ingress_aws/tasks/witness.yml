---
- name: Read the zone with amazon.aws
  amazon.aws.route53_info:
    query: hosted_zone
  register: __witness_zones

- name: Read its records with amazon.aws
  amazon.aws.route53_info:
    query: record_sets
    hosted_zone_id: "{{ (__witness_zones.hosted_zones | selectattr('name', 'eq', molecule_zone ~ '.') | first).id }}"
  register: __witness_records

- name: Check that amazon.aws sees an alias of the load balancer, and the certificate's validation
  ansible.builtin.assert:
    that:
      - __own | selectattr('type', 'eq', 'A') | map(attribute='alias_target.dns_name') | select('search', '\.elb\.') | length == 1
      - __witness_records.resource_record_sets | selectattr('type', 'eq', 'CNAME') | selectattr('name', 'match', '_.+\.orders\.') | length == 1
    quiet: true
  vars:
    __own: "{{ __witness_records.resource_record_sets | selectattr('name', 'eq', 'orders.' ~ molecule_zone ~ '.') }}"
