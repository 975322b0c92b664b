---
# Records in the registry which images run here. Import this after every change of what runs, also after a failed one.
# It only warns, and the next run completes it. vars.yml sets __promotion, __signer and __scope.
- name: Ensure that soaks and moving tags follow what runs
  slipway.platform.deployed_publish:
    store: "{{ slipway.store }}"
    scope: "{{ __scope }}"
    released: "{{ release_result.services | default({}) }}"
    signer: "{{ __signer or omit }}"
    moving_tags: "{{ __promotion.moving_tags }}"
    moving_tags_in: "{{ __promotion.to }}"
  when: not ansible_check_mode
