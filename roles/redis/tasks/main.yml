---
- name: Ensure the instances of this provider
  ansible.builtin.import_tasks: local.yml

# `kept` lists services that no longer ask for their server, but keep it for a release.
- name: Return the role's result
  ansible.builtin.set_fact:
    redis_result:
      provider: "{{ redis_provider }}"
      port: "{{ __redis_port }}"
      namespace: "{{ redis_namespace }}"
      pod_labels: "{{ __redis_labels }}"
      image: "{{ __redis_image.images.redis.reference }}"
      bindings: "{{ __redis_server.bindings }}"
      kept: "{{ __redis_server.kept }}"
      backups: "{{ __redis_server.volumes | map('combine', {'kind': 'redis'}) }}"
      metrics: "{{ __redis_metrics if redis_instances else [] }}"
