---
# Runs again the roles in slipway.keeping: those that still hold a resource which only an earlier revision needed.
# The release is complete, even if a role fails now.
- name: Save the release
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"

- name: Ensure the gateway again
  ansible.builtin.include_tasks: "{{ __tasks }}/ingress.yml"
  when: "'ingress' in slipway.keeping"

- name: Ensure the PostgreSQL databases again
  ansible.builtin.include_tasks: "{{ __tasks }}/postgres.yml"
  when: "'postgres' in slipway.keeping"

- name: Ensure the other servers again
  ansible.builtin.include_tasks: "{{ __tasks }}/{{ __server_type }}.yml"
  loop: "{{ slipway.servers | select('in', slipway.keeping) }}"
  loop_control: {loop_var: __server_type}

- name: Ensure the secrets again
  ansible.builtin.include_tasks: "{{ __tasks }}/secrets.yml"
  when: "'secrets' in slipway.keeping"

- name: Ensure metrics, logs and alerts again
  ansible.builtin.include_tasks: "{{ __tasks }}/observability.yml"
  when: "'observability' in slipway.keeping"

- name: Ensure the charts again
  ansible.builtin.include_tasks: "{{ __tasks }}/charts.yml"
  when: "'charts' in slipway.keeping"

- name: Save their results
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"
  vars:
    slipway_results: [ingress_result, postgres_result, secrets_result, charts_result, observability_result]
