---
- name: Ensure the servers of this provider
  ansible.builtin.import_tasks: local.yml

# `kept` lists services that no longer ask for their server, but keep it for a release.
# `dispensable` gives the reason why a volume needs no backup.
- name: Return the role's result
  ansible.builtin.set_fact:
    amqp_result:
      provider: "{{ amqp_provider }}"
      port: "{{ __amqp_port }}"
      namespace: "{{ amqp_namespace }}"
      pod_labels: "{{ __amqp_labels }}"
      image: "{{ __amqp_image.images.amqp.reference }}"
      bindings: "{{ __amqp_server.bindings }}"
      kept: "{{ __amqp_server.kept }}"
      backups: "{{ __amqp_server.volumes | map('combine', {'dispensable': 'a broker holds messages in transit, and old ones would be delivered twice'}) }}"
      metrics: "{{ __amqp_metrics if amqp_instances else [] }}"
