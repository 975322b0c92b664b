---
# A server such as Vault is the team's, and outlives the environment. The next site.yml finds the values there.
# So they are removed only with __teardown_purge, which vars/teardown.yml sets.
- name: Remove the secrets from their server
  ansible.builtin.include_role:
    name: slipway.platform.secrets
    apply: {tags: secrets}
  vars:
    secrets_state: absent
    secrets_kubeconfig: "{{ slipway.state_dir }}/kubeconfig"
    secrets_prefix: "{{ slipway.secret_store.prefix }}"
    secrets_recovery_days: 0
  when: __teardown_purge

- name: Show what stays on the secrets' server
  ansible.builtin.debug:
    msg: >-
      the secrets of {{ slipway_environment }} stay in {{ slipway.secret_provider.title }} at
      {{ slipway.secret_store.settings.address }}; -e slipway_purge=true deletes them
  when: not __teardown_purge
