---
# In check mode, images that are still to be built cannot be signed.
- name: Sign the built images
  when: not (ansible_check_mode and __image_built.changed)
  block:
    - name: Check that every source has a commit
      ansible.builtin.assert:
        that: __image_uncommitted | length == 0
        fail_msg: "{{ __image_uncommitted | join(', ') }}: a signed image names the commit of its source, which was never committed; commit it with Git first"
        quiet: true
      vars:
        __image_uncommitted: "{{ __image_built.images | dict2items | rejectattr('value.revision') | map(attribute='key') }}"

    - name: Sign the images
      slipway.platform.image_sign:
        images: "{{ __image_built.images.values() | map(attribute='reference') | list }}"
        signer: "{{ image_signer }}"
        ca_file: "{{ __image_registry.ca_file }}"
        auth_file: "{{ __image_registry.auth_file }}"
        aws_profile: "{{ __image_registry.aws_profile }}"

    - name: Attach the build provenance
      slipway.platform.promotion_statement:
        statements: "{{ __image_statements }}"
        signer: "{{ image_signer }}"
        ca_file: "{{ __image_registry.ca_file }}"
        auth_file: "{{ __image_registry.auth_file }}"
        aws_profile: "{{ __image_registry.aws_profile }}"
