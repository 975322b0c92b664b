---
- name: Release the services of the checkout, and those that the environment keeps
  ansible.builtin.import_tasks: "{{ __tasks }}/release.yml"
  vars:
    release_services: "{{ slipway.services }}"
    release_images: "{{ slipway.checkout.images }}"
    release_imported: "{{ slipway.checkout.imported }}"
    release_signer: "{{ promotion_signer | default({}) }}"
    release_registry: "{{ slipway.registry_access }}"
