---
# Sets slipway.services and slipway.kept.
- name: Read the promotion records, for a rollback or for GitOps
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/state/ledger.yml"
  vars:
    __ledger_optional: "{{ not slipway.opening.needs_ledger }}"
  when: slipway.opening.needs_ledger or (slipway.opening.shares_ledger and __promotion.ledger is file)

- name: Choose the spec of each service
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/state/serving.yml"
