---
# Ends the build stage of site.yml. slipway.kept.all means that all services are promoted ones, so none was built.
# vars/site.yml sets __site_stages, vars.yml sets __slipway_scope, state/deployed.yml sets __slipway_deployed, and
# state/read_results.yml sets __slipway_returned.
- name: Show the promoted services, which are not built
  ansible.builtin.debug:
    msg: "{{ __slipway_deployed.notes }}"
  when: slipway.kept.all
  tags: image
  vars:
    __slipway_heading: The promoted services, which are not built

- name: Check the bypass for the checkout before anything is provisioned
  slipway.platform.deployed_admit:
    store: "{{ slipway.store }}"
    scope: "{{ __slipway_scope }}"
    images: "{{ image_result.images }}"
  when: checkout | default(false) | bool and 'deploy' in __site_stages
  tags: image

- name: Add the given tag to the images
  ansible.builtin.include_tasks: "{{ __tasks }}/build/tag_images.yml"
  when: tag is defined and not ansible_check_mode
  tags: image

# A later run with --tags release needs an image of every service.
- name: Add the images of earlier runs to the result
  ansible.builtin.set_fact:
    image_result: "{{ __slipway_returned.results.image_result | default({}) | combine(image_result, recursive=true) }}"
  when: deploy_service is defined
  tags: image
