---
# Asks, and then removes an environment from AWS. teardown/aws.yml sets __slipway_score, and vars/teardown.yml sets
# __teardown and the other variables __teardown_* that this file does not.
# __teardown.reached: the cluster answers. __teardown.takes_cluster: the cluster is removed, too.

# There is nothing to check if the whole cluster is removed.
- name: Check that the namespaces have no Helm releases of others
  slipway.platform.chart_releases:
    kubeconfig: "{{ __teardown_kubeconfig }}"
    namespace: "{{ slipway.namespaces.charts }}"
    doomed_namespaces: "{{ [] if __teardown.takes_cluster else __teardown.namespaces }}"
  register: __teardown_charts
  when: __teardown.reached

- name: Ask for the name of the environment
  ansible.builtin.pause:
    prompt: "Type the name of the environment ({{ slipway_environment }}) to remove the resources listed above; any other answer changes nothing"
  register: __teardown_asked
  when: confirm is not defined

- name: Check the name of the environment
  ansible.builtin.assert:
    that: __teardown_typed == slipway_environment
    fail_msg: >-
      {{ 'nothing was typed' if not __teardown_typed else __teardown_typed ~ ' is not the name of this environment' }}, so nothing was touched:
      to remove {{ slipway_environment }}, type {{ slipway_environment }} when asked, or, where nobody can be asked, add -e confirm={{ slipway_environment }}
    quiet: true
  vars:
    __teardown_typed: "{{ confirm if confirm is defined else __teardown_asked.user_input | default('') }}"

- name: Take the Lease of the environment
  slipway.platform.lease:
    state_backend: "{{ __teardown_state_backend }}"
    purpose: teardown
    wait: "{{ slipway_lease_wait | default(omit) }}"
  when: __teardown.reached

# A cluster that is being created or deleted has nothing to save.
- name: Save the data first
  ansible.builtin.include_tasks: "{{ __tasks }}/teardown/save.yml"
  when: __teardown_kubeconfig | length > 0

- name: End the soaks
  ansible.builtin.include_tasks: "{{ __tasks }}/teardown/leave.yml"

# Flux would create again what the next tasks remove.
- name: Remove the GitOps repository from Flux
  slipway.platform.flux_sync:
    kubeconfig: "{{ __teardown_kubeconfig }}"
    gitops: "{{ slipway.gitops }}"
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
    state: absent
  when: __teardown.reached and slipway.gitops.controller | default('') == 'flux'
  vars: {__slipway_deletes: true}

# While the cluster's controllers run, they delete the AWS resources that they created.
- name: Remove the gateway
  ansible.builtin.include_tasks: "{{ __tasks }}/teardown/ingress.yml"
  when: __teardown.reached

# Deleting their namespaces would leave the objects that charts have outside of namespaces.
- name: Remove the charts
  ansible.builtin.include_role:
    name: slipway.platform.charts
  vars:
    charts_kubeconfig: "{{ __teardown_kubeconfig }}"
    charts_namespace: "{{ slipway.namespaces.charts }}"
    charts_wanted: []
  when: __teardown.reached and (slipway.charts or __teardown_charts.ours) | length > 0

# Deleting the environment's namespaces would leave them.
- name: Remove the dashboards from Grafana's namespace
  slipway.platform.k8s_apply:
    kubeconfig: "{{ __teardown_kubeconfig }}"
    name: observability
    namespace: "{{ slipway.namespaces.observability }}"
  when: __teardown.reached and observability_grafana.namespace | default('') | length > 0
  vars: {__slipway_deletes: true}

- name: Remove the schedules from Velero's namespace
  ansible.builtin.include_role:
    name: slipway.platform.backup
    tasks_from: velero
  vars:
    backup_home: "{{ __teardown_state_backend }}"
    backup_settings: {}
  when: __teardown.reached and slipway.velero.wanted

- name: Remove the environment from the cluster
  slipway.platform.k8s_absent:
    kubeconfig: "{{ __teardown_kubeconfig }}"
    namespaces: "{{ __teardown.namespaces }}"
    everything: "{{ __teardown.takes_cluster }}"
  when: __teardown.reached
  vars: {__slipway_deletes: true}

- name: Remove the gateway class from a cluster that stays
  slipway.platform.k8s_apply:
    kubeconfig: "{{ __teardown_kubeconfig }}"
    name: gateway-class
    namespace: kube-system
  when: __teardown.reached and __teardown.is_last and not __teardown.takes_cluster and ingress_provider == 'aws'
  vars: {__slipway_deletes: true}

- name: Remove the DNS records of orphaned load balancers
  slipway.platform.aws_sweep:
    clusters: "{{ __teardown.clusters }}"
    aliases: "{{ __teardown.aliases }}"
    keep: "{{ __teardown.all_but_aliases }}"
    only_own: true
  vars: {__slipway_deletes: true}
  when: not __teardown.reached and __teardown.aliases | length > 0

# If the gateway was not removed, external-dns has kept its records until the routes were deleted.
- name: Remove the records and permissions of external-dns
  ansible.builtin.include_tasks: "{{ __tasks }}/teardown/ingress.yml"
  vars:
    __teardown_part: dns/absent
  when: slipway.dns.used and not (__teardown.reached and ingress_provider == 'aws')

- name: Remove the IAM role associations of the services
  slipway.platform.eks_pod_identity_association:
    cluster: "{{ eks_name }}"
    associations: []
    state: absent
    purge: true
    purge_only: &marks "{{ slipway.pod_roles.marks }}"
    tags: *marks
    only_own: true
  when: not __teardown.takes_cluster
  vars: {__slipway_deletes: true}

- name: Remove the secrets
  ansible.builtin.include_role:
    name: slipway.platform.secrets
  vars:
    secrets_state: absent
    secrets_kubeconfig: "{{ __teardown_kubeconfig }}"
    secrets_wanted: "{{ slipway_secrets + __slipway_score.resources.secret }}"
    secrets_prefix: "slipway/{{ slipway_environment }}"
    secrets_cluster: "{{ eks_name }}"
    secrets_operator_namespace: "{{ slipway.namespaces.operator }}"
    secrets_tags: "{{ slipway.tags }}"
    secrets_recovery_days: "{{ 0 if __teardown_purge else 30 }}"
  when: not slipway.secret_provider.mirrored

- name: Remove or keep the secrets on their server
  ansible.builtin.include_tasks: "{{ __tasks }}/teardown/mirrored.yml"
  when: slipway.secret_provider.mirrored

- name: Remove the access to the backups
  ansible.builtin.include_role:
    name: slipway.platform.backup
    tasks_from: absent
  vars:
    backup_settings: "{{ slipway.backups }}"
  when: slipway.backups | length > 0

- name: Remove the databases
  ansible.builtin.include_role:
    name: slipway.platform.postgres
  vars:
    postgres_state: absent
    postgres_keep_data: "{{ not __teardown_purge }}"
    postgres_kubeconfig: "{{ __teardown_kubeconfig }}"
    postgres_registry: {host: ""}
    postgres_name: "{{ __teardown_instance }}"
    postgres_tags: "{{ slipway.tags }}"
  loop: "{{ slipway.rds_names }}"
  loop_control: {loop_var: __teardown_instance}

- name: Remove alarms, dashboards and notices
  ansible.builtin.include_role:
    name: slipway.platform.observability
    tasks_from: aws/absent.yml
  vars:
    observability_environment: "{{ slipway_environment }}"
    observability_tags: "{{ slipway.tags }}"
    observability_cluster: "{{ __teardown.observed_cluster }}"
  when: cluster_provider == 'eks'

- name: Remove the environment's results from the cluster
  slipway.platform.results:
    directory: "{{ slipway_state_dir }}/results"
    values: {}
    state_backend: "{{ __teardown_state_backend }}"
    state: absent
  when: __teardown.reached
  vars: {__slipway_deletes: true}

- name: Give the Lease back before its cluster goes
  slipway.platform.lease:
    state_backend: "{{ __teardown_state_backend }}"
    state: released
  when: __teardown.reached and __teardown.takes_cluster

- name: Remove the EKS cluster
  ansible.builtin.include_role:
    name: slipway.platform.eks
  vars:
    eks_state: absent
    eks_environment: "{{ slipway.cluster_environment }}"
    eks_kubeconfig: "{{ slipway.state_dir }}/kubeconfig"
    eks_keep_data: "{{ not __teardown_purge }}"
  when: __teardown.takes_cluster

# If the cluster could not be reached, the certificate can only go once the load balancers are swept.
- name: Remove the certificate
  ansible.builtin.include_tasks: "{{ __tasks }}/teardown/ingress.yml"
  when: not __teardown.reached and __teardown.takes_cluster

- name: Remove the repositories
  ansible.builtin.include_role:
    name: slipway.platform.registry
  vars:
    registry_state: absent
    registry_tags: "{{ slipway.registry_tags }}"
    registry_purge: "{{ __teardown_purge }}"
    registry_repositories: "{{ slipway.possible_repositories }}"
  when: not __teardown.registry_stays

- name: Remove the local files of the environment
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __teardown_files }}"
  vars: {__slipway_deletes: true}

- name: Find and remove leftovers
  slipway.platform.aws_sweep:
    tags: {"slipway:environment": "{{ item }}"}
    clusters: "{{ __teardown.clusters }}"
    log_groups: "{{ __teardown.log_groups }}"
    aliases: "{{ __teardown.aliases }}"
    keep: "{{ __teardown.keep }}"
    only_own: true
  loop: "{{ __teardown.environments }}"
  register: __teardown_last

- name: Check that the cluster was searched, too
  ansible.builtin.assert:
    that: __teardown.takes_cluster or __teardown.reached
    fail_msg: >-
      nothing of {{ slipway_environment }} is left in AWS, but this could not be checked: {{ __teardown.unseen }};
      run the command again from a machine that reaches the cluster's API, with an identity that has access to the cluster
    quiet: true

- name: Show what stays
  ansible.builtin.debug:
    msg: "{{ __teardown.ending }}"
  vars: {__slipway_heading: What stays}
