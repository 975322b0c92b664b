---
- name: Ensure the certificates of the local services
  slipway.platform.local_ca:
    path: "{{ slipway_state_dir }}/tls"
    certificates: "{{ slipway.certificates }}"
