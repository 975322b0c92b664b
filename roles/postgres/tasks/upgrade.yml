---
# The server's own pod makes the copy. So two servers never open one folder, and a run after an interruption only has to apply its objects.
- name: Copy the data to the new version
  vars:
    __postgres_old: "{{ __postgres_version.upgrade_from }}"
  when: not ansible_check_mode
  block:
    # __postgres_objects is rendered at each use. With __postgres_old it describes the old server, and with
    # __postgres_copying its pod also gets the container `upgrade`, which copies and compares the data.
    - name: Ensure an equal copy of the data, while the server is closed to services
      vars:
        __postgres_copying: true
      slipway.platform.k8s_apply: &apply
        kubeconfig: "{{ postgres_kubeconfig }}"
        name: postgres
        namespace: "{{ postgres_namespace }}"
        definitions: "{{ __postgres_objects }}"
        secret_files: "{{ __postgres_secret_files }}"
        keep_needed: true
        timeout: "{{ postgres_upgrade_timeout }}"

    - name: Read the result of the comparison
      kubernetes.core.k8s_log:
        kubeconfig: "{{ postgres_kubeconfig }}"
        namespace: "{{ postgres_namespace }}"
        name: postgres-0
        container: upgrade
        tail_lines: 1
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      register: __postgres_compared
      failed_when: "'The copy is equal' not in __postgres_compared.log | default('')"
  rescue:
    # The same options, but without __postgres_copying: the old server as it was.
    - name: Ensure the old server serves again
      slipway.platform.k8s_apply: *apply

    - name: Stop after the failed upgrade
      ansible.builtin.fail:
        msg: >-
          The upgrade to PostgreSQL {{ __postgres_version.major }} failed for the reason above. Version {{ __postgres_old.major }} serves again, with its
          data unchanged. Remove the cause and run again.

- name: Report the upgrade
  ansible.builtin.debug:
    msg: >-
      PostgreSQL {{ __postgres_version.upgrade_from.major }} -> {{ __postgres_version.major }}:
      {{ 'A real run copies and compares all data, while services cannot connect.' if ansible_check_mode else __postgres_compared.log | trim }}
      The old data stays in {{ __postgres_volume }}/{{ __postgres_version.upgrade_from.major }}.
