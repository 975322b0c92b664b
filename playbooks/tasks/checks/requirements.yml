---
# Reports all problems of inventory, machine and account at once. The caller describes its work in slipway_needs and
# __first_check (the options of the lookup first_check), and may set __further_problems and __restores.
# vars.yml sets __writes_reports, and state/read_results.yml sets __slipway_returned.
- name: Check inventory and machine, and lock the environment
  slipway.platform.preflight:
    environment: "{{ slipway.name or inventory_dir | basename }}"
    # With +, Ansible would hide the error of a lookup behind one about types.
    problems: "{{ [__derived.problems, __further_problems | default([])] | flatten(1) }}"
    checks: ["{{ __writes_reports }}", "{{ __own_cluster }}"]
    inventory: true
    restoring: "{{ __restores | default(false) }}"
    asked: "{{ ansible_run_tags }}"
    skipped: "{{ ansible_skip_tags }}"
    has_state_backend: "{{ slipway.state_backend | length > 0 }}"
    absent_because: "{{ __slipway_returned.unknown | default('') }}"
    directory: "{{ slipway_state_dir | default(omit) }}"
  module_defaults:
    slipway.platform.preflight: "{{ __derived }}"
  vars:
    __derived: >-
      {{ lookup('slipway.platform.first_check', needs=slipway_needs | default([]), **__first_check | default({})) }}
    __own_cluster:
      that: "{{ not (__slipway_returned.elsewhere | default('') and __derived.root) }}"
      otherwise: "the embedded cluster has its data in {{ __slipway_returned.elsewhere | default('') }}, and this run would replace it: run it in that checkout"
