---
- name: Build the service images
  ansible.builtin.import_role:
    name: slipway.platform.image
    public: false
    rolespec_validate: false
  module_defaults:
    group/slipway.platform.target: "{{ slipway.target }}"
  vars:
    image_registry: "{{ slipway.registry_access }}"
    image_services: "{{ slipway.builds }}"
    image_tagged: "{{ slipway.tagged }}"
    image_lock_file: "{{ slipway.images_lock }}"
    image_refresh: "{{ slipway.refresh }}"
    image_project_dir: "{{ slipway_project_dir }}"
    image_record_dir: "{{ slipway.state_dir }}/images"
    image_signer: "{{ promotion_builder | default(promotion_signer) | default({}) }}"
    # People go on trying their work in local after add-prod. A policy there may admit only signed images.
  tags: image
