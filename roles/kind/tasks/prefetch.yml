---
# Nothing waits for this job here. node_image.yml later waits for the same build, or finds it in the cache.
- name: Start building the node image in the background
  slipway.platform.kind_node_image:
  module_defaults:
    slipway.platform.kind_node_image: "{{ __kind_image_options }}"
  async: 3600
  poll: 0
  changed_when: false
