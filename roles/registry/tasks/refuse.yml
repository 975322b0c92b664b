---
- name: Stop if the inputs are not complete
  ansible.builtin.fail:
    msg: "{{ __registry_mistakes | map(attribute='otherwise') | join('; ') }}"
