---
# Calls the role secrets. checks/score.yml sets __slipway_score.
# secret.yml sets __deliverable: the secrets that have a value.
- name: Ensure the secrets
  ansible.builtin.import_role:
    name: slipway.platform.secrets
    public: false
    rolespec_validate: false
  module_defaults:
    group/slipway.platform.patched: "{{ slipway.patches.roles }}"
    slipway.platform.iam_role: "{{ slipway.iam }}"
  vars:
    secrets_kubeconfig: "{{ slipway.kubeconfig }}"
    secrets_store_namespace: "{{ slipway.namespaces.store }}"
    secrets_operator_namespace: "{{ slipway.namespaces.operator }}"
    secrets_wanted: "{{ __deliverable | default(slipway_secrets + __slipway_score.resources.secret) }}"
    secrets_waiting_dir: "{{ slipway.secret_store.waiting_dir }}"
    secrets_deliveries: "{{ slipway.bindings }}"
    secrets_prefix: "{{ slipway.secret_store.prefix }}"
    secrets_former: "{{ slipway.secret_store.former | default({}) }}"
    secrets_cluster: "{{ eks_name | default('') }}"
    secrets_tags: "{{ slipway.tags }}"
  tags: secrets
