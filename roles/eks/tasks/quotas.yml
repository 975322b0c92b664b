---
# Only what certainly fails is refused. The nodes of Auto Mode are an estimate, and AWS often raises the quota of an account that is used.
- name: Compare the quotas of the account with the needs of the cluster
  slipway.platform.aws_quota_info:
    cluster: "{{ eks_name }}"
    elastic_ips: "{{ 0 if eks_vpc else eks_zones | length if eks_nat == 'one_per_zone' else 1 }}"
    auto_mode_vcpus: "{{ eks_auto_mode_vcpus if eks_nodes == 'auto' else 0 }}"
    nodegroups: "{{ eks_nodegroups if eks_nodes == 'managed' else [] }}"
  register: __eks_quotas

- name: Check that the quotas are large enough to create the cluster
  ansible.builtin.assert:
    that: __eks_quotas.too_small | length == 0
    fail_msg: "{{ __eks_quotas.too_small | join('; ') }}"
    quiet: true
