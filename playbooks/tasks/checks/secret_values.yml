---
# The caller sets __with_listed if the run also creates the secrets that the inventory lists.
# checks/score.yml sets __slipway_score.
- name: Check that every secret has a value
  vars:
    __secrets: "{{ __slipway_score.resources.secret + (slipway_secrets if __with_listed else []) }}"
  when: __secrets | map('list') | flatten | intersect(['own', 'file']) | length > 0
  block:
    - name: Look for the values of the secrets
      slipway.platform.own_secret_info:
        store: "{{ slipway.secret_store }}"
        secrets: "{{ __secrets }}"
        cli_prefix: "{{ slipway.cli_prefix }}"
        playbook: "{{ lookup('slipway.platform.playbook_command', 'secret') }}"
      register: __slipway_values

    - name: Stop if a secret has no value
      ansible.builtin.fail:
        msg: "{{ __slipway_values.report }}"
      when: __slipway_values.report | default('') | length > 0
