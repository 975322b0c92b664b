---
- name: Remove the access of external-dns to AWS
  slipway.platform.eks_pod_identity_association:
    cluster: "{{ __ingress_dns_context.cluster }}"
    associations:
      - {namespace: "{{ __ingress_dns_earlier.namespace | default(__ingress_dns_context.namespace) }}", service_account: external-dns}
    state: absent
    tags: &tags "{{ __ingress_dns_tags }}"
    only_own: true
  vars: {__slipway_deletes: true}

- name: Remove the IAM role of external-dns
  slipway.platform.iam_role:
    roles: [{name: "{{ __ingress_dns_role }}"}]
    state: absent
    tags: *tags
    only_own: true
  vars: {__slipway_deletes: true}
