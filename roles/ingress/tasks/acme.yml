---
# The gateway loads the new certificate without a restart.
- name: Ensure the ACME certificate
  module_defaults:
    slipway.platform.acme_certificate:
      path: "{{ ingress_tls_dir }}"
      certificates: [{name: gateway, dns: "{{ __ingress_hostnames }}"}]
      directory: "{{ ingress_acme.directory | default('') }}"
      terms_agreed: "{{ ingress_acme.terms_agreed | default(false) }}"
      contact: "{{ ingress_acme.contact | default([]) }}"
      account_key_file: "{{ ingress_acme.account_key_file | default(omit) }}"
      external_account: "{{ ingress_acme.external_account | default(omit) }}"
      challenge: "{{ ingress_acme.challenge | default({}) }}"
      ca_file: "{{ ingress_acme.ca_file | default(omit) }}"
      profile: "{{ ingress_acme.profile | default('') }}"
      renew: "{{ ingress_certificate_renew }}"
      timeout: "{{ ingress_acme.timeout | default(300) }}"
  block:
    - name: Ensure the ACME account
      slipway.platform.acme_certificate:
        certificates: []
      register: __ingress_account

    - name: Check whether a new certificate is due
      slipway.platform.acme_certificate:
      check_mode: true
      changed_when: false # the order below reports the change
      register: __ingress_plan

    # __ingress_answers is true if the gateway answers the CA's HTTP-01 challenges, through a temporary pod.
    - name: Start the ACME responder
      ansible.builtin.include_tasks: responder.yml
      when:
        - __ingress_answers
        - __ingress_plan.certificates[0].action != 'unchanged'
        - not ansible_check_mode

    - name: Order the certificate
      slipway.platform.acme_certificate:
      register: __ingress_acme
  always:
    # An empty set deletes the objects that responder.yml has applied under this name.
    - name: Remove the ACME responder
      slipway.platform.k8s_apply:
        kubeconfig: "{{ ingress_kubeconfig }}"
        name: gateway-acme
        namespace: "{{ ingress_namespace }}"
        definitions: []
      when: __ingress_answers
      vars: {__slipway_deletes: true}

- name: Apply the certificate to the gateway
  ansible.builtin.include_tasks: gateway.yml
  when: __ingress_acme.certificates[0].action != 'unchanged'
