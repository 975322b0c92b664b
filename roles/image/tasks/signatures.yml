---
- name: Sign the images
  slipway.platform.image_sign:
    images: "{{ __image_built.to_sign }}"
    <<: &signing
      signer: "{{ image_signer }}"
      ca_file: "{{ __image_registry.ca_file }}"
      auth_file: "{{ __image_registry.auth_file }}"
      aws_profile: "{{ __image_registry.aws_profile }}"

- name: Attach the build provenance
  slipway.platform.promotion_statement:
    statements: "{{ __image_statements }}"
    <<: *signing
