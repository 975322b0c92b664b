---
# Shared by the three environments, which use the same cluster and registry but separate namespaces and repositories.
slipway_environment: "molecule-{{ inventory_dir | basename }}"
slipway_namespace: "{{ slipway_environment }}"
slipway_domain: localhost

slipway_services:
  - name: echo
    source: "{{ promotion_rehearsal }}/source/echo"
    replicas: 1
  - name: herald
    source: "{{ promotion_rehearsal }}/source/herald"
    replicas: 1

slipway_secrets: []
slipway_backups: false
slipway_images_lock: "{{ promotion_rehearsal }}/images.lock.yml"

cluster_provider: existing
cluster_kubeconfig: "{{ promotion_rehearsal | dirname }}/kubeconfig"
registry_provider: existing
registry_host: localhost:5101
registry_ca_file: "{{ promotion_rehearsal | dirname }}/tls/ca.crt"
registry_auth_file: "{{ promotion_rehearsal | dirname }}/registry/auth.json"
registry_pull_secret_file: "{{ promotion_rehearsal | dirname }}/registry/pull-secret.json"
postgres_provider: local
redis_provider: local
secrets_provider: local
ingress_provider: local
ingress_embedded: true # the existing cluster is that of the scenario

ingress_http_port: 8180
ingress_https_port: 8543

# promotion_signer signs the statements and records of the environment, promotion_builder the images.
promotion_signer:
  name: "{{ inventory_dir | basename }}"
  key_file: "{{ promotion_rehearsal }}/keys/{{ inventory_dir | basename }}.key"
promotion_builder:
  name: ci
  key_file: "{{ promotion_rehearsal }}/keys/ci.key"
promotion_policy: "{{ promotion_rehearsal }}/{{ inventory_dir | basename }}-policy.yml"
# Dev has no policy, and prod gets its own during the test.
slipway_waivers: {doubtful_setting: [promotion_policy]}

promotion_rehearsal: "{{ slipway_project_dir }}/.slipway/molecule/promotion"
ansible_python_interpreter: "{{ ansible_playbook_python }}"
slipway_project_dir: "{{ inventory_dir | realpath | dirname | dirname | dirname | dirname }}"
slipway_state_dir: "{{ promotion_rehearsal }}/{{ inventory_dir | basename }}"
