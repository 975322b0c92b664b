---
# __secrets_namespaces has the namespaces to which items of secrets_wanted are delivered: none, or __secrets_namespace.
- name: Check the settings for AWS
  ansible.builtin.assert:
    that:
      - secrets_prefix | length > 0
      - secrets_cluster | length > 0
      - __secrets_namespaces | length < 2
    fail_msg: >-
      secrets_provider is aws: set secrets_prefix to the prefix of the names in Secrets Manager, and secrets_cluster to the name of the EKS cluster;
      deliver all of secrets_wanted to the same namespace, since the operator may write to one only
    quiet: true

- name: Ensure the secrets and the access to them
  ansible.builtin.include_tasks: aws/secrets_manager.yml

- name: Ensure the operator that delivers the secrets
  ansible.builtin.include_tasks: aws/operator.yml
  when: __secrets_namespaces | length > 0

- name: Apply the delivery of the secrets
  slipway.platform.k8s_apply:
    kubeconfig: "{{ secrets_kubeconfig }}"
    name: secrets
    namespace: "{{ __secrets_namespace }}"
    definitions: "{{ __secrets_delivery_objects }}"
    keep_needed: true
    force: true # Flux or Argo CD may apply them, too, with an older version until the next commit
    timeout: "{{ secrets_timeout }}"
  register: __secrets_external
  when: __secrets_namespaces | length > 0

# Bindings stay in the cluster's secret store, where password rotations update them.
- name: Deliver the bindings
  slipway.platform.secret_store:
    kubeconfig: "{{ secrets_kubeconfig }}"
    set: services
    store_namespace: "{{ secrets_store_namespace }}"
    deliveries: "{{ __secrets_binding_deliveries }}"
  register: __secrets_bindings
