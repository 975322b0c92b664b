---
# module_defaults only serves to pass the options from a variable, which prefetch.yml shares.
- name: Ensure the node image is built
  slipway.platform.kind_node_image:
  module_defaults:
    slipway.platform.kind_node_image: "{{ __kind_image_options }}"
  register: __kind_node_image
  when: kind_state == "present"
