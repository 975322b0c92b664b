---
# The role postgres has built the image for the test's pods.
- name: Check that no pod can forge a login
  slipway.platform.network_policy_info:
    kubeconfig: "{{ slipway.kubeconfig }}"
    services: "{{ slipway.logins_to_isolate }}"
    image: "{{ slipway.tools }}"
    pull_secret_file: "{{ registry_result.pull_secret_file }}"
    patches: "{{ slipway.patches.roles.patches | default([]) }}"
  tags: release
