---
- name: Check the bypass for the checkout before anything is provisioned
  slipway.platform.serving_admit:
    store: "{{ slipway.store }}"
    scope: "{{ __slipway_scope }}"
    images: "{{ image_result.images }}"
  tags: image
