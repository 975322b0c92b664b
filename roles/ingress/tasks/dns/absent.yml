---
# After the gateway or the routes have gone: until then, external-dns would create the records again.
- name: Find the external-dns for the environment
  ansible.builtin.include_tasks: instance.yml

# __ingress_dns_earlier describes the external-dns of the last run, and __ingress_there the removed load balancers.
# `exclusive` means that the instance serves only this environment, so the task is not limited to `names`.
- name: Remove the records of external-dns and their marks
  slipway.platform.external_dns_records:
    state: absent
    zone: "{{ __ingress_dns_zone_selector.zone if __ingress_dns_on else '' }}"
    zone_id: "{{ __ingress_dns_zone_selector.zone_id if __ingress_dns_on else __ingress_dns_earlier.zone_id }}"
    registry: "{{ __ingress_dns_earlier.registry | default(__ingress_dns_instance.registry) }}"
    exclusive: "{{ not __ingress_dns_earlier.found | default(__ingress_dns_instance.found) }}"
    names: "{{ ingress_hostnames }}"
    targets: "{{ (__ingress_there | default({})).addresses | default([]) + ingress_balancers }}"
  when: (ingress_provider == 'aws' or __ingress_dns_has_role) if __ingress_dns_on else __ingress_dns_earlier.zone_id | length > 0
  vars: {__slipway_deletes: true}

- name: Remove the permissions of external-dns
  ansible.builtin.include_tasks: revoke.yml
  when: __ingress_dns_has_role or __ingress_dns_earlier.role | default('') | length > 0
