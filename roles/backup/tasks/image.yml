---
- name: Build the image with restic
  slipway.platform.debian_image:
    images: "{{ __backup_images }}"
    generation: "{{ backup_image_generation }}"
    registry:
      host: "{{ backup_registry.host }}"
      ca_file: "{{ backup_registry.ca_file | default(omit) }}"
      auth_file: "{{ backup_registry.auth_file | default(omit, true) }}"
      aws_profile: "{{ backup_registry.aws_profile | default(omit) }}"
  register: __backup_image

- name: Return the image in the role's result
  ansible.builtin.set_fact:
    backup_result: "{{ backup_result | default({}) | combine({'image': __backup_image.images.backup.reference}) }}"
