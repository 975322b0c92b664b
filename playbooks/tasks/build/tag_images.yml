---
- name: Remove the oldest commit tags from images that are close to ECR's limit
  slipway.platform.ecr_tags:
    images: "{{ image_result.images.values() | map(attribute='reference') }}"
    project_dir: "{{ slipway_project_dir }}"
  when: registry_provider == 'ecr'
  tags: image
  vars: {__slipway_deletes: true}

- name: Add the given tag to the images of the services
  slipway.platform.image_promote:
    images: "{{ dict(__images | zip(__images | map('regex_replace', '@.*', ':' ~ tag))) | dict2items('source', 'destination') }}"
    ca_file: "{{ slipway.registry_access.ca_file }}"
    auth_file: "{{ slipway.registry_access.auth_file }}"
    aws_profile: "{{ slipway.registry_access.aws_profile }}"
  vars:
    __images: "{{ image_result.images.values() | map(attribute='reference') }}"
  when: slipway.builds | length > 0
  tags: image
