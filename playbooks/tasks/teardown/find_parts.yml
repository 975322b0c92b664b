---
# Finds what a teardown on AWS would remove, and removes nothing.
# vars/teardown.yml sets __teardown, __teardown_kubeconfig and __teardown_purge.
- name: Write the temporary kubeconfig
  slipway.platform.eks_kubeconfig:
    cluster: "{{ eks_name }}"
    path: "{{ __teardown_kubeconfig }}"
  check_mode: false
  changed_when: false
  when: __teardown_kubeconfig | length > 0

- name: Find the resources in the cluster
  slipway.platform.k8s_absent:
    kubeconfig: "{{ __teardown_kubeconfig }}"
    namespaces: "{{ __teardown.namespaces }}"
    everything: "{{ not slipway.shares_cluster }}"
    cluster_sets: [developers]
  check_mode: true
  changed_when: __teardown_inside.changed and ansible_check_mode
  register: __teardown_inside
  when: __teardown_kubeconfig | length > 0

- name: Find the resources in AWS by name and tag
  slipway.platform.aws_sweep:
    tags: {"slipway:environment": "{{ item }}"}
    clusters: "{{ __teardown.clusters }}"
    log_groups: "{{ __teardown.log_groups }}"
    aliases: "{{ __teardown.aliases }}"
    keep: "{{ __teardown.keep }}"
    only_own: true
  check_mode: true
  changed_when: __teardown_looks.left | length > 0 and ansible_check_mode
  loop: "{{ __teardown.environments }}"
  register: __teardown_looks

- name: Check that the database can be removed
  slipway.platform.rds_instance:
    name: "{{ slipway.rds_name }}"
    state: absent
    final_snapshot: "{{ not __teardown_purge }}"
    lift_deletion_protection: true
    tags: "{{ slipway.tags }}"
    only_own: true
  check_mode: true
  changed_when: false # the shown list includes it
  register: __teardown_database
  when: postgres_provider == 'rds'
