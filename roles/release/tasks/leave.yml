---
# Before the release, so that an interrupted run leaves no claim that an image runs.
- name: Ensure that the soaks of the images to be replaced stop
  slipway.platform.serving_publish:
    step: before
    store: "{{ release_store | default(omit, true) }}"
    scope: "{{ release_scope }}"
    definitions: "{{ release_definitions or __release_rendered.definitions }}"
    released: "{{ release_earlier }}"
    signer: "{{ release_signer | default(omit, true) }}"
  register: __release_leaving
