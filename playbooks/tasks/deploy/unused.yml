---
# For the end of a release: removes resources that neither the running nor the previous revision needs. That means
# running roles again, which only a run that has provisioned may do; otherwise the next run of site.yml does it.
# The role release sets __release, and preflight/stage.yml sets __stages.
- name: Remove what no revision needs any more
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/deploy/remove_unneeded.yml"
    apply: {tags: release}
  when:
    - __release | default({}) is changed and not ansible_check_mode
    - provision | default(false) | bool or 'provision' in __stages | default([]) | map(attribute='name')
    - slipway.keeping | length > 0
  tags: release
