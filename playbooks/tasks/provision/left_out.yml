---
# Stands for provisioning whose inputs have not changed. A secret may have a new value in its store, and the checks
# ask the cluster, so these run before every release.
- name: Say that provisioning is left out
  ansible.builtin.debug:
    msg: No setting or resource has changed since the last provisioning; a full deploy also checks and repairs the rest.

- name: Check the isolation of logins
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/logins.yml"
  when: slipway.logins_to_isolate | length > 0

- name: Ensure the secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/secrets.yml"

- name: Check the rules and the autoscalers
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/monitoring.yml"

- name: Save the result of the role secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"
  vars: {slipway_results: [secrets_result]}
