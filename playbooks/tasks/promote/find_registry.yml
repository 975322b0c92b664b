---
# The service specs are in the registry, so the preflight could only take those of the checkout.
- name: Find the registry
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/registry.yml"
    apply: {check_mode: true}
  when: not slipway.guest_of

- name: Find the service specs of the release
  ansible.builtin.import_tasks: "{{ __tasks }}/state/find_promoted.yml"

- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"
