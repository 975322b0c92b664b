---
# Ends the build stage of site.yml. It reads:
#   slipway.kept.all     true if all services stay at their promoted versions, so that none was built
#   __slipway_deployed   the services that stay, with `notes` about them for the user (state/deployed.yml)
#   __slipway_returned   in `results`, each role's result as the last run stored it (state/read_results.yml)
#   __scope      the promotion settings, by which deployed_admit decides what may be released (vars.yml)
#   __site_stages        the stages of this run: some of build, provision and deploy (vars/site.yml)
# checkout, tag and deploy_service are options of the command line; the top of site.yml explains them.
- name: Show the promoted services, which are not built
  ansible.builtin.debug:
    msg: "{{ __slipway_deployed.notes }}"
  when: slipway.kept.all
  tags: image
  vars:
    __slipway_heading: The promoted services, which are not built

# An environment that gets promotions takes images from the checkout only with a signed bypass.
- name: Check the bypass for the checkout before anything is provisioned
  slipway.platform.deployed_admit:
    store: "{{ slipway.store }}"
    scope: "{{ __scope }}"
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
