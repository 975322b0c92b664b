---
- name: Ensure the servers of this provider
  ansible.builtin.import_tasks: local.yml

# `kept` lists services that no longer ask for their server, but keep it for a release.
- name: Return the role's result
  ansible.builtin.set_fact:
    mysql_result:
      provider: "{{ mysql_provider }}"
      port: "{{ __mysql_port }}"
      namespace: "{{ mysql_namespace }}"
      pod_labels: "{{ __mysql_labels }}"
      image: "{{ __mysql_image.images.mysql.reference }}"
      bindings: "{{ __mysql_server.bindings }}"
      kept: "{{ __mysql_server.kept }}"
      backups: "{{ __mysql_server.volumes | map('combine', {'kind': 'mysql'}) }}"
      metrics: "{{ __mysql_metrics if mysql_instances else [] }}"
