---
- name: Stop if the inputs are not complete
  ansible.builtin.fail:
    msg: "{{ __postgres_mistakes | map(attribute='otherwise') | join('; ') }}"
