---
- name: Ensure the bases
  ansible.builtin.import_tasks: bases.yml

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
