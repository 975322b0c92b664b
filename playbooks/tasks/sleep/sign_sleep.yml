---
# Signs when a sleep began or ended, so that the next environment's gate `soak` does not count that time.
# The caller sets __sleep, whose `nights` are these periods, and __sleep_optional if a failure must not stop the run.
# vars.yml sets __promotion and __signer, the key that also signs verifications.
- name: Sign the attestations about the sleep
  slipway.platform.promotion_statement:
    nights: "{{ __sleep.nights }}"
    signer: "{{ __signer }}"
    ca_file: "{{ __promotion.ca_file }}"
    auth_file: "{{ __promotion.auth_file }}"
    aws_profile: "{{ slipway.aws.profile }}"
  register: __sleep_signed
  failed_when: __sleep_signed is failed and __sleep_optional is not defined
  when: __signer | length > 0
