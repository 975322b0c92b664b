---
# For images that services name instead of building them. preflight/promote.yml sets __promoted.
- name: Check that the nodes can run the images that services name
  slipway.platform.image_fit_info:
  module_defaults:
    slipway.platform.image_fit_info: >-
      {{ lookup('slipway.platform.promotion', 'ready_images', promoted=__promoted | default(false)) }}
  when: slipway.conditions.has_ready_images
