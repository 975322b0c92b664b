---
# For the end of a release. A role keeps what the running or the previous revision needs, and a new revision may have ended that need.
# Only a run that has provisioned may run the roles again; after another one, the next run of site.yml removes the rest.
- name: Remove what no revision needs any more
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/deploy/remove_unneeded.yml"
    apply: {tags: release}
  when:
    - __release | default({}) is changed and not ansible_check_mode
    - provision | default(false) | bool or 'provision' in __slipway_stages | default([]) | map(attribute='name')
    - slipway.keeping | length > 0
  tags: release
