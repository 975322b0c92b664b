---
# Writes the promotion to the ledger, and cleans up. promote.yml sets __course, promote/release.yml sets __described,
# and vars.yml sets __promotion and __signer.
- name: Record the promotion
  slipway.platform.promotion_record:
    plan: "{{ __promotion.plan_file }}"
    ledger: "{{ __promotion.ledger }}"
    store: "{{ slipway.store }}"
    kubeconfig: "{{ __course.kubeconfig }}"
    namespace: "{{ slipway_namespace }}"
    policy: "{{ __promotion.policy }}"
    signer: "{{ __signer }}"
    releases: "{{ __described.releases | default(omit) }}"

- name: Remove the plan from the waiting ones
  slipway.platform.promotion_waiting:
    done: "{{ __promotion.plan_file }}"
    policy: "{{ __promotion.policy }}"
  vars: {__slipway_deletes: true}

- name: Remove what no revision needs any more
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/unused.yml"

- name: Ensure the backups of what the version has added
  ansible.builtin.include_tasks: "{{ __tasks }}/promote/backups.yml"
  when: (__course.provisions and slipway.conditions.has_backups) or lookup('slipway.platform.promotion', 'ending').unsaved | length > 0

- name: Name the data that no service uses
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/unused_data.yml"
