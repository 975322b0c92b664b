---
- name: Check that the gateway is not part of the cluster
  ansible.builtin.assert:
    that: ingress_provider != 'openshift'
    fail_msg: "ingress_provider is openshift: the router belongs to the cluster, so the role can't remove it; leave out ingress_state"
    quiet: true

# Check mode deletes nothing, but returns the `addresses` that the tasks for DNS need, also in dns/absent.yml.
- name: Read the gateway's load balancers
  slipway.platform.k8s_absent:
    kubeconfig: "{{ ingress_kubeconfig }}"
    namespaces: ["{{ ingress_namespace }}"]
  check_mode: true
  changed_when: false
  register: __ingress_there
  when: ingress_kubeconfig | length > 0

# First, since the address of a deleted load balancer may go to another AWS customer.
# `keep: [record elsewhere]` spares the records of these names that lead to another target.
- name: Remove the DNS records of the load balancers
  slipway.platform.aws_sweep:
    aliases:
      - zone: "{{ ingress_aws.zone | default('') }}"
        zone_id: "{{ ingress_aws.zone_id | default('') }}"
        names: "{{ ingress_hostnames }}"
        targets: "{{ (__ingress_there.addresses | default([])) + ingress_balancers }}"
    keep: [record elsewhere]
    only_own: true
  when: ingress_provider == 'aws' and __ingress_has_zone
  vars: {__slipway_deletes: true}

- name: Remove the gateway and its load balancer
  slipway.platform.k8s_absent:
    kubeconfig: "{{ ingress_kubeconfig }}"
    namespaces: ["{{ ingress_namespace }}"]
    timeout: "{{ __ingress_aws_timeout }}"
  when: ingress_kubeconfig | length > 0
  vars: {__slipway_deletes: true}

# ACM reports the certificate as in use for some minutes after its load balancer is deleted.
- name: Remove the ACM certificate
  slipway.platform.acm_certificate:
    hostnames: "{{ ingress_hostnames }}"
    zone: "{{ ingress_aws.zone | default('') }}"
    zone_id: "{{ ingress_aws.zone_id | default('') }}"
    tags: "{{ __ingress_aws_tags }}"
    state: absent
  register: __ingress_acm
  until: __ingress_acm is not failed or __ingress_acm.in_use_by is not defined
  retries: 40
  delay: 15
  when: ingress_provider == 'aws' and __ingress_has_zone and ingress_hostnames | length > 0
  vars: {__slipway_deletes: true}
