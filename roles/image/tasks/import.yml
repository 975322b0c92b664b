---
- name: Import the images that services name by tag
  slipway.platform.image_import:
    images: "{{ image_tagged }}"
    registry: "{{ __image_registry.host }}"
    lock: "{{ image_lock_file }}"
    refresh: "{{ image_refresh }}"
    ca_file: "{{ __image_registry.ca_file }}"
    auth_file: "{{ __image_registry.auth_file }}"
    aws_profile: "{{ __image_registry.aws_profile }}"
  register: __image_imported
