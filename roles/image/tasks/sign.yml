---
# build.yml registers __image_built: `to_sign` has the images that may be signed, and `unsigned` the services whose
# image may not.
- name: Check the sources that have no commit
  ansible.builtin.include_tasks: uncommitted.yml
  when: __image_built.unsigned | length > 0

- name: Sign the images
  slipway.platform.image_sign:
    images: "{{ __image_built.to_sign }}"
    <<: &signing
      signer: "{{ image_signer }}"
      ca_file: "{{ __image_registry.ca_file }}"
      auth_file: "{{ __image_registry.auth_file }}"
      aws_profile: "{{ __image_registry.aws_profile }}"
  when: __image_built.to_sign | length > 0

- name: Attach the build provenance
  slipway.platform.promotion_statement:
    statements: "{{ __image_attested }}"
    <<: *signing
  when: __image_built.to_sign | length > 0
