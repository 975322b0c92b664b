---
# The caller sets __with_listed if the run also creates the secrets that the inventory lists.
# checks/score.yml sets __slipway_score.
- name: Check that every secret has a value
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/own_secrets.yml"
  vars:
    __secrets: "{{ __slipway_score.resources.secret + (slipway_secrets if __with_listed else []) }}"
  when: __secrets | map('list') | flatten | intersect(['own', 'file']) | length > 0
