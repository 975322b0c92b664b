---
# Decides slipway.services and slipway.kept (see state/deployed.yml). The play may set __needs_ledger, __shares_ledger
# and __keeps_promoted; vars.yml sets __promotion.
# Most runs need no ledger, but this machine may have the only copy.
- name: Read the promotion records, for a rollback or for GitOps
  ansible.builtin.include_tasks: "{{ __tasks }}/state/ledger.yml"
  vars:
    __ledger_optional: "{{ not (slipway.gitops or __needs_ledger | default(false)) }}"
  when: not __ledger_optional or (__shares_ledger | default(true) and __promotion.ledger is file)

- name: Choose the spec of each service
  ansible.builtin.import_tasks: "{{ __tasks }}/state/deployed.yml"
