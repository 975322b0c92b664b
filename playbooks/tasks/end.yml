---
# The ending of every play. The row of slipway_stage in _environment/model/stages.py says which of these steps it has.
- name: Save the results of the roles
  ansible.builtin.import_tasks: "{{ 'save_results.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Record the applied settings
  ansible.builtin.import_tasks: "{{ 'applied.yml' | slipway.platform.in_stage(slipway_stage) }}"

- name: Save the secrets and records
  ansible.builtin.import_tasks: "{{ 'save_state.yml' | slipway.platform.in_stage(slipway_stage) }}"
  when:
    - not slipway_reads | default(false)
    - __slipway_first is not defined # site.yml saves after its release

- name: Save the rebuilt environment
  ansible.builtin.import_tasks: "{{ 'rebuild/finish.yml' | slipway.platform.in_stage(slipway_stage) }}"
