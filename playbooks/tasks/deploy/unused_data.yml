---
# Lists unused data in __unused. The caller may name data to delete in __unused_delete, and set __unused_dry
# to only check that it could be deleted.
- name: Look for databases and volumes that no service uses
  slipway.platform.unused_data:
    kubeconfig: "{{ slipway.kubeconfig }}"
    services_namespace: "{{ slipway_namespace }}"
    server_namespaces: "{{ slipway.server_namespaces }}"
    store_namespace: "{{ slipway.namespaces.store }}"
    services: "{{ slipway_services }}"
    bindings: "{{ postgres_result.bindings | default(omit) }}"
    namespace: "{{ postgres_result.psql.namespace | default(omit) }}"
    pod: "{{ postgres_result.psql.pod | default(omit) }}"
    administrator: "{{ postgres_result.psql.administrator | default(omit) }}"
    delete: "{{ __unused_delete | default({}) }}"
    command: "{{ '' if __unused_dry | default(false) else lookup('slipway.platform.playbook_command', 'delete') }}"
  check_mode: "{{ ansible_check_mode or __unused_dry | default(false) }}"
  register: __unused
  changed_when: __unused.objects | default([]) | length > 0 and not __unused_dry | default(false)
  failed_when: __unused is failed and __unused_delete is defined

# The list is only advice, so it never fails a release or hides the status.
- name: Say that unused data is unknown
  ansible.builtin.debug:
    msg: "unused databases and volumes are unknown: {{ __unused.msg }}"
  when: __unused.unused is not defined

- name: Name the old data that restores, clones and loads have kept
  slipway.platform.backup_copy:
    environment: "{{ lookup('slipway.platform.backup_environment') }}"
  failed_when: false
  when: __unused.unused is defined and __unused_delete is not defined
