---
# Copies upstream's image to the registry in __ingress_destination; if the caller sets {}, nothing is copied.
# If the result has a `program`, the caller must build the image from that binary instead.
- name: Ensure a current Traefik
  slipway.platform.gateway_image:
    image: "{{ ingress_image }}"
    program: "{{ '' if ingress_program == ansible_playbook_python | dirname ~ '/traefik' else ingress_program }}"
    embedded: "{{ ingress_embedded }}"
    running: "{{ ingress_running }}"
    registry: "{{ __ingress_destination.host | default('') }}"
    ca_file: "{{ __ingress_destination.ca_file | default(omit) }}"
    auth_file: "{{ __ingress_destination.auth_file | default(omit) }}"
    aws_profile: "{{ __ingress_destination.aws_profile | default(omit) }}"
  register: __ingress_traefik
