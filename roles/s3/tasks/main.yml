---
- name: Ensure the servers of this provider
  ansible.builtin.import_tasks: local.yml

# `kept` lists services that no longer ask for their server, but keep it for a release.
- name: Return the role's result
  ansible.builtin.set_fact:
    s3_result:
      provider: "{{ s3_provider }}"
      port: "{{ __s3_port }}"
      namespace: "{{ s3_namespace }}"
      pod_labels: "{{ __s3_labels }}"
      image: "{{ __s3_reference }}"
      bindings: "{{ __s3_server.bindings }}"
      kept: "{{ __s3_server.kept }}"
      backups: "{{ __s3_server.volumes | map('combine', {'kind': 'bucket'}) }}"
