---
# Follows the roles of a play, also where the run may fail later. slipway_results names the results.
- name: Save the results of the roles
  slipway.platform.results:
    directory: "{{ slipway_state_dir }}/results"
    home: "{{ slipway.home | default(omit, true) }}"
    values: "{{ dict(__slipway_names | zip(query('ansible.builtin.vars', *__slipway_names))) }}"
  vars:
    __slipway_names: "{{ (slipway_results + slipway.server_results) | unique | select('in', query('ansible.builtin.varnames', '_result$')) }}"
  register: __slipway_ended
  # A check's results have stand-ins, such as "unknown" for a probe that it leaves out. Each role reports its own changes.
  changed_when: not ansible_check_mode and __slipway_ended is changed

# Results name the helper images, and a new revision displaces an old one.
- name: Follow the results with the list of admitted images
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/admission.yml"
  when: __slipway_ended is changed # noqa: no-handler
