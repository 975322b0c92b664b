---
# The caller sets __release_serving: the services whose image all users get now, by name.
# Only images in the environment's own registry get the attestation.
- name: Attach the deployment attestation to the images
  slipway.platform.promotion_statement:
    statements:
      - type: deployed
        images: "{{ __release_serving.values() | map(attribute='image') | select('match', release_registry.host | regex_escape ~ '/') | list }}"
        fields: {environment: "{{ release_environment }}", release: "{{ __release.revision | string }}"}
    signer: "{{ release_signer }}"
    ca_file: "{{ release_registry.ca_file | default(omit) }}"
    auth_file: "{{ release_registry.auth_file | default(omit) }}"
    aws_profile: "{{ release_registry.aws_profile | default(omit) }}"
