---
# __postgres_mistakes has the items of __postgres_checks (vars/main.yml) whose condition `that` is false.
- name: Stop if the inputs are not complete
  ansible.builtin.fail:
    msg: "{{ __postgres_mistakes | map(attribute='otherwise') | join('; ') }}"
  when: __postgres_mistakes | length > 0

- name: Ensure the server in the cluster
  ansible.builtin.include_tasks: local.yml
  when: postgres_state == 'present' and postgres_provider == 'local'

- name: Ensure the server in RDS
  ansible.builtin.include_tasks: rds.yml
  when: postgres_state == 'present' and postgres_provider == 'rds'

- name: Remove the server
  ansible.builtin.include_tasks: absent.yml
  when: postgres_state == 'absent'

# The keys of all providers, then those of this provider, then those of RDS's client pod (all in vars/main.yml).
- name: Return the role's result
  ansible.builtin.set_fact:
    postgres_result: >-
      {{ __postgres_result | combine(__postgres_result_of[postgres_provider],
        __postgres_of_client if postgres_provider == 'rds' and __postgres_has_cluster else {})
        if postgres_state == 'present' else {'provider': postgres_provider} }}
