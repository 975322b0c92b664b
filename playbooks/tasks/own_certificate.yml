---
- name: Check that the team's own certificate fits the host names
  slipway.platform.gateway_certificate_info:
    hostnames: "{{ slipway.hosts }}"
    files: "{{ slipway.own_certificate.files }}"
    acm: "{{ slipway.own_certificate.acm }}"
