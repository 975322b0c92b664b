---
- name: Ensure the base images
  slipway.platform.debian_image:
    images: "{{ __image_bases_of_python }}"
    generation: "{{ image_base_generation }}"
    record_dir: "{{ image_record_dir | default(omit, true) }}"
    registry: "{{ __image_registry }}"
  register: __image_made_bases
  when:
    - image_bases | length == 0
    - query('slipway.platform.used_bases', 'BUILD_BASE', 'RUNTIME_BASE', services=image_services) | length > 0
