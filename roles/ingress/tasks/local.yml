---
- name: Download the Gateway API definitions
  slipway.platform.go_program:
    source: "{{ role_path }}/files/gateway-api"
    modules: [sigs.k8s.io/gateway-api]
  when: ingress_gateway_api and __ingress_crd_dir is not directory

- name: Check the certificate from files
  ansible.builtin.include_tasks: files.yml
  when: ingress_issuer == 'files'

- name: Ensure a current Traefik
  ansible.builtin.import_tasks: traefik.yml
  vars:
    __ingress_destination: "{{ ingress_registry }}"

# An ACME certificate is ordered later, when the gateway can answer the CA's challenges. Until then, the gateway uses a placeholder.
- name: Ensure the certificate of the local CA
  slipway.platform.local_ca:
    path: "{{ ingress_tls_dir }}"
    certificates:
      - name: "{{ __ingress_local_name }}"
        dns: "{{ __ingress_hostnames if ingress_issuer == 'local_ca' else [__ingress_placeholder_host] }}"
        days: "{{ ingress_certificate_days }}"
    # The local CA may sign for no other public names.
    permitted: "{{ __ingress_hostnames if ingress_issuer == 'local_ca' else [] }}"
    renew: "{{ ingress_certificate_renew }}"
  register: __ingress_local
  when: ingress_issuer != 'files'

# Check mode downloads nothing, so there may be no program for the image yet.
- name: Build the gateway image
  slipway.platform.debian_image:
    images: "{{ __ingress_images }}"
    generation: "{{ ingress_image_generation }}"
    registry:
      host: "{{ ingress_registry.host }}"
      ca_file: "{{ ingress_registry.ca_file | default(omit) }}"
      auth_file: "{{ ingress_registry.auth_file }}"
      aws_profile: "{{ ingress_registry.aws_profile | default(omit) }}"
  register: __ingress_image
  when: __ingress_traefik.program | length > 0 and not (ansible_check_mode and __ingress_traefik is changed)

# __ingress_access_objects is rendered anew for each namespace, since its template reads the loop's variable.
- name: Allow the gateway to read namespaces with routes
  slipway.platform.k8s_apply:
    kubeconfig: "{{ ingress_kubeconfig }}"
    name: gateway-access
    namespace: "{{ __ingress_route_namespace }}"
    definitions: "{{ __ingress_access_objects }}"
  loop: "{{ ingress_route_namespaces }}"
  loop_control:
    loop_var: __ingress_route_namespace

- name: Ensure the gateway runs
  ansible.builtin.import_tasks: gateway.yml
