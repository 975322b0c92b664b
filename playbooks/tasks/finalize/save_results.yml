---
# Saves the results that slipway_results names. Import it right after the roles, since the run may fail later.
- name: Save the results of the roles
  slipway.platform.results:
    directory: "{{ slipway_state_dir }}/results"
    state_backend: "{{ slipway.state_backend | default(omit, true) }}"
    values: "{{ dict(__result_names | zip(query('ansible.builtin.vars', *__result_names))) }}"
  vars:
    __result_names: "{{ (slipway_results + slipway.server_results) | unique | select('in', query('ansible.builtin.varnames', '_result$')) }}"
  register: __stored_results
  # In check mode, results have placeholders, such as "unknown" for a skipped probe. Each role reports its own changes.
  changed_when: not ansible_check_mode and __stored_results is changed

# Results name the helper images, and a new revision displaces an old one.
- name: Update the list of admitted images from the results
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/admission.yml"
  when: __stored_results is changed # noqa: no-handler
