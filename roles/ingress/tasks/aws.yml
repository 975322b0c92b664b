---
- name: Check the settings for AWS
  ansible.builtin.assert:
    that: item.that
    fail_msg: "{{ item.otherwise }}"
    quiet: true
  loop: "{{ __ingress_aws_checks }}"
  loop_control:
    label: "{{ item.name }}"

# __ingress_aws is ingress_aws with its defaults.
- name: Ensure the ACM certificate
  slipway.platform.acm_certificate:
    hostnames: "{{ __ingress_hostnames }}"
    existing: "{{ __ingress_aws.certificates }}"
    superseded_kept: 3
    zone: "{{ ingress_aws.zone | default('') }}"
    zone_id: "{{ ingress_aws.zone_id | default('') }}"
    tags: "{{ __ingress_aws_tags }}"
  register: __ingress_acm

# The class belongs to the cluster: all environments that share the cluster apply the same definition.
# On a new cluster, EKS may install the kinds of the Gateway API and of its own settings some seconds after the cluster is active.
# Until then, this task and the next fail with `not_served`, and are repeated.
- name: Ensure the gateway class
  slipway.platform.k8s_apply:
    kubeconfig: "{{ ingress_kubeconfig }}"
    name: gateway-class
    namespace: kube-system
    definitions: "{{ __ingress_aws_class_objects }}"
    timeout: "{{ __ingress_aws_timeout }}"
  register: __ingress_class
  until: __ingress_class is not failed or __ingress_class.not_served is not defined
  retries: 12
  delay: 5
  when: not __ingress_aws.class_name

- name: Ensure the gateway and its load balancer
  slipway.platform.k8s_apply:
    kubeconfig: "{{ ingress_kubeconfig }}"
    name: gateway
    namespace: "{{ ingress_namespace }}"
    definitions: "{{ __ingress_aws_objects }}"
    timeout: "{{ __ingress_aws_timeout }}"
  register: __ingress_gateway
  until: __ingress_gateway is not failed or __ingress_gateway.not_served is not defined
  retries: 12
  delay: 5

- name: Read the load balancer's address
  slipway.platform.gateway_load_balancer_info:
    kubeconfig: "{{ ingress_kubeconfig }}"
    name: gateway
    namespace: "{{ ingress_namespace }}"
    timeout: "{{ __ingress_aws_timeout }}"
  register: __ingress_balancer
