---
- name: Check that the routes can attach to the gateway
  slipway.platform.gateway_info:
    kubeconfig: "{{ ingress_kubeconfig }}"
    gateway: "{{ ingress_gateway }}"
    earlier_namespace: "{{ ingress_namespace }}"
    routes: "{{ ingress_addresses or __ingress_addresses }}"
  register: __ingress_existing
