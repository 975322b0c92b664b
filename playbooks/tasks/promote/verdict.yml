---
# Fails if the verification has failed. The signed verdicts decide, so a repeated promotion fails as the first one did.
# promote/plan.yml sets __plan, promote/release.yml sets __evidence, and vars.yml sets __promotion.
- name: Check that the last verification has not failed
  slipway.platform.promotion_verdict:
    environment: "{{ slipway_environment }}"
    policy: "{{ __promotion.policy }}"
    ledger: "{{ __promotion.ledger }}"
    images: "{{ __plan.references }}"

- name: Check that the verification was carried out
  ansible.builtin.fail:
    msg: "released and recorded, but nothing was verified: {{ __evidence.msg | slipway.platform.printable }}"
  when: __evidence.msg is defined and __evidence.checks is not defined
