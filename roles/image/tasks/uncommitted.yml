---
- name: Check that every source has a commit
  ansible.builtin.assert:
    that: image_uncommitted == 'unsigned'
    fail_msg: >-
      {{ __image_built.unsigned | join(', ') }}: a signed image names the commit of its source, which was never
      committed; commit it with Git first
    quiet: true

- name: Say which images stay unsigned
  ansible.builtin.debug:
    msg: >-
      not signed, because not committed: {{ __image_built.unsigned | join(', ') }}.
      To promote this work, commit it first
