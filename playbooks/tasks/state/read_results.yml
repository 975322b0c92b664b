---
# Sets __slipway_returned, and <role>_result to the result of each role's last run here, on whichever machine that was.
# The play may set __any_role and __if_asleep (see vars.yml), __lists_plans, and __reads_nodes for their architectures.
# Do not use include_vars: it evaluates templates, and the results contain names from databases, registries and clouds.
- name: Read the results of the roles
  slipway.platform.results_info:
    directory: "{{ slipway_state_dir }}/results"
    state_backend: "{{ slipway.state_backend | default(omit, true) }}"
    wake: "{{ lookup('slipway.platform.playbook_command', 'wake') if __stops else '' }}"
    admin_only: "{{ slipway_stage is defined and not __any_role | default(false) }}"
    # Without the cluster, an empty list would say that nothing waits.
    required: "{{ __lists_plans | default(false) and cluster_provider != 'existing' }}"
    nodes: "{{ __reads_nodes | default(false) and cluster_provider | default('') != 'kind' }}"
  vars:
    # A schedule resumes a waiting promotion every few minutes, which would keep the environment awake.
    __may_wake: "{{ not (ansible_check_mode or resume | default(false) | bool) }}"
    __stops: "{{ __if_asleep | default('') == 'stops' or (__if_asleep | default('') == 'wakes' and not __may_wake) }}"
  register: __slipway_returned

- name: Set the results as facts
  ansible.builtin.set_fact:
    "{{ item.key }}": "{{ item.value }}"
  loop: >-
    {{ __slipway_returned.results | dict2items + __slipway_returned.settings | dict2items | rejectattr('key', 'in', query('ansible.builtin.varnames', '')) }}
  loop_control:
    label: "{{ item.key }}"
