---
# Sets __recorded. The caller sets __needed, the services that must have an image. vars.yml sets __promotion.
- name: Find the current images in the records
  slipway.platform.promotion_images:
    environment: "{{ slipway_environment }}"
    ledger: "{{ __promotion.ledger }}"
    policy: "{{ __promotion.policy }}"
    services: "{{ __needed }}"
    built: "{{ image_result.images | default({}) }}"
    released: "{{ release_result.services | default({}) }}"
  register: __recorded
