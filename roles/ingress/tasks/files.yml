---
- name: Check that the certificate fits the host names
  slipway.platform.gateway_certificate_info:
    files: "{{ ingress_certificate_files }}"
    hostnames: "{{ ingress_hostnames }}"
  register: __ingress_given

# Nothing would renew it, and `certificates.yml` would warn of it.
- name: Remove the gateway's certificate of an earlier issuer
  ansible.builtin.file:
    path: "{{ ingress_tls_dir }}/{{ item }}"
    state: absent
  with_items: [gateway.crt, gateway.key]
  when: (ingress_tls_dir ~ '/' ~ item) | realpath not in ingress_certificate_files.values() | select | map('realpath')
  vars: {__slipway_deletes: true}
