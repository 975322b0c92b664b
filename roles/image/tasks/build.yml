---
# Slipway's own bases for Python, unless the caller gives bases or no service uses BUILD_BASE or RUNTIME_BASE.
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

# __image_sources is image_services without the key `tests`. With order_dir, the task builds nothing: it writes an order
# for the images to that folder.
- name: Build an image of every service
  slipway.platform.image_build:
    services: "{{ __image_sources }}"
    project_dir: "{{ image_project_dir }}"
    order_dir: "{{ image_order_dir }}"
    built_dir: "{{ image_built_dir }}"
    uncommitted: "{{ image_uncommitted }}"
    bases: "{{ image_bases if __image_made_bases is skipped else __image_made_references }}"
    registry: "{{ __image_registry }}"
  register: __image_built
