---
# The release of site.yml: services built from the checkout, while promoted services stay at their running version.
# `slipway` (vars.yml) is computed in _environment/model/environment.py. Its `checkout.images` are the services' own
# images, and `checkout.imported` are the copies of images that services name by tag.
- name: Release the checkout's services, and leave promoted ones at their version
  ansible.builtin.import_tasks: "{{ __tasks }}/release.yml"
  vars:
    release_services: "{{ slipway.services }}"
    release_images: "{{ slipway.checkout.images }}"
    release_imported: "{{ slipway.checkout.imported }}"
    release_signer: "{{ promotion_signer | default({}) }}"
    release_registry: "{{ slipway.registry_access }}"
