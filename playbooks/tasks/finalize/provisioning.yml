---
# Ends the provision stage of site.yml. vars/site.yml sets __provisions_in_cluster and the variables __site_*.
- name: End the provisioning
  tags: always
  block:
    - name: Save the results of the roles
      ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"

    - name: Record the applied settings
      ansible.builtin.import_tasks: "{{ __tasks }}/finalize/record_settings.yml"
      vars: {__applied_roles: "{{ __site_roles }}"}
      when: __provisions_in_cluster

    # The next stage saves after its release.
    - name: Save the secrets and records
      ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_state.yml"
      when: "'deploy' not in __site_stages"
