---
# A later run with --tags release needs an image of every service.
- name: Add the images of earlier runs to the result
  ansible.builtin.set_fact:
    image_result: "{{ __slipway_returned.results.image_result | default({}) | combine(image_result, recursive=true) }}"
  tags: image
