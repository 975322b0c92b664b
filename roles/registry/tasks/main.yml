---
# __registry_mistakes has the items of __registry_checks (vars/main.yml) whose condition `that` is false.
- name: Stop if the inputs are not complete
  ansible.builtin.fail:
    msg: "{{ __registry_mistakes | map(attribute='otherwise') | join('; ') }}"
  when: __registry_mistakes | length > 0

- name: Ensure the registry on this machine
  ansible.builtin.include_tasks: local.yml
  when: registry_provider == 'local'

- name: Ensure the repositories in ECR
  ansible.builtin.include_tasks: ecr.yml
  when: registry_provider == 'ecr'

- name: Use the existing registry
  ansible.builtin.include_tasks: existing.yml
  when: registry_provider == 'existing'
