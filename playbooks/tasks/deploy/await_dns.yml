---
# Fails if the DNS records don't appear, unless the caller sets __dns_required to false.

# external-dns publishes a name only after the release has created its route.
- name: Wait for the DNS records of the services
  slipway.platform.external_dns_records:
    state: published
    zone_id: "{{ ingress_result.dns.zone_id }}"
    registry: "{{ ingress_result.dns.registry }}"
    names: "{{ slipway.dns.awaited }}"
    targets: ["{{ ingress_result.address.dns_name }}"]
  register: __dns_answer
  failed_when: __dns_answer is failed and __dns_required | default(true)
  when: ingress_dns is defined and slipway.dns.awaited | length > 0
