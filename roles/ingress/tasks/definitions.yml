---
- name: Download the Gateway API definitions
  slipway.platform.go_program:
    source: "{{ role_path }}/files/gateway-api"
    modules: [sigs.k8s.io/gateway-api]
