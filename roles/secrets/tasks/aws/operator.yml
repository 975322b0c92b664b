---
- name: Download the External Secrets definitions
  slipway.platform.go_program:
    source: "{{ role_path }}/files/external-secrets"
    modules: [github.com/external-secrets/external-secrets]
  when: secrets_operator_crd_dir is not directory

# The definitions belong to the cluster: all environments that share the cluster apply the same ones.
- name: Apply the External Secrets definitions
  slipway.platform.k8s_apply:
    kubeconfig: "{{ secrets_kubeconfig }}"
    name: external-secrets-definitions
    namespace: kube-system
    src: "{{ __secrets_crd_files | select('file') | list }}"
    timeout: "{{ secrets_timeout }}"

# __secrets_operator_objects is evaluated at each use, and pins the image as soon as its digest is known: from
# secrets_operator_digest, or from __secrets_running. A first run knows none, so it applies the operator twice:
# by tag, and then with the digest that its pod has pulled.
- name: Read the digest of the operator's image
  slipway.platform.operator_image_info: &image
    kubeconfig: "{{ secrets_kubeconfig }}"
    namespace: "{{ secrets_operator_namespace }}"
    name: "{{ __secrets_operator }}"
    image: "{{ __secrets_operator_tagged }}"
  register: __secrets_running

- name: Ensure the External Secrets operator runs
  slipway.platform.k8s_apply: &operator
    kubeconfig: "{{ secrets_kubeconfig }}"
    name: external-secrets
    namespace: "{{ secrets_operator_namespace }}"
    definitions: "{{ __secrets_operator_objects }}"
    timeout: "{{ secrets_timeout }}"

# The operator reads all secrets of the environment, so a tag that moves later must not reach a new node.
- name: Read the digest that the operator's first pod has pulled
  slipway.platform.operator_image_info: *image
  register: __secrets_running
  when: not (__secrets_operator_digest or ansible_check_mode)

# The same options as above, but the objects now contain the digest.
- name: Apply the operator with that digest
  slipway.platform.k8s_apply: *operator
  when: __secrets_running is not skipped and __secrets_running.digest | length > 0
