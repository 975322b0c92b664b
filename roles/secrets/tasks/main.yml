---
- name: Ensure the secrets in the cluster
  ansible.builtin.include_tasks: local.yml
  when: secrets_state == 'present' and secrets_provider == 'local'

- name: Ensure the secrets in Secrets Manager
  ansible.builtin.include_tasks: aws.yml
  when: secrets_state == 'present' and secrets_provider == 'aws'

# __secrets_mirrored is true for every provider but local and aws. The cluster keeps a copy of such a store.
- name: Ensure the secrets in another secret store
  ansible.builtin.include_tasks: mirror.yml
  when: secrets_state == 'present' and __secrets_mirrored

- name: Remove the secrets
  ansible.builtin.include_tasks: absent.yml
  when: secrets_state == 'absent'

# __secrets_waiting has the files in secrets_waiting_dir: values that were set before there was a cluster.
- name: Ensure that no stored value stays on this machine
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __secrets_waiting }}"

- name: Return the role's result
  ansible.builtin.set_fact:
    secrets_result: "{{ {'provider': secrets_provider} | combine(__secrets_result if secrets_state == 'present' else {}) }}"
