---
# __ingress_files names the team's certificate files, or else the stored ones. It is evaluated at each use, so when
# acme.yml includes this file again, the ordered certificate replaces the placeholder.
- name: Apply the gateway
  slipway.platform.k8s_apply:
    kubeconfig: "{{ ingress_kubeconfig }}"
    name: gateway
    namespace: "{{ ingress_namespace }}"
    src: "{{ __ingress_crd_files if ingress_gateway_api else [] }}"
    definitions: "{{ __ingress_objects }}"
    secret_files: "{{ __ingress_secret_files }}"
    timeout: "{{ ingress_timeout }}"
  vars:
    __ingress_secret_files: "{{ __ingress_tls_secret + (__ingress_pull_secret if __ingress_pull_secret[0].path else []) }}"
    __ingress_tls_secret:
      - {name: gateway-tls, type: kubernetes.io/tls, key: tls.crt, path: "{{ __ingress_files.certificate_file }}"}
      - {name: gateway-tls, type: kubernetes.io/tls, key: tls.key, path: "{{ __ingress_files.key_file }}"}
    # Empty if the nodes pull with their own permissions.
    __ingress_pull_secret:
      - name: registry-pull
        type: kubernetes.io/dockerconfigjson
        key: .dockerconfigjson
        path: "{{ ingress_registry.pull_secret_file | default('') }}"
