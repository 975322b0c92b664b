---
# Overrides settings of the local environment (local.yml links to them), so that both environments can run on one machine.
slipway_environment: molecule
# False in the scenario default. Inputs that only checks with the tag deep need, and that cost a compilation, depend on it.
molecule_deep: "{{ 'deep' not in ansible_skip_tags }}"

slipway_services: "{{ molecule_services + (molecule_public_services if lookup('ansible.builtin.env', 'MOLECULE_HUB') else []) }}"
molecule_services:
  # An autoscaler would make a fresh machine compile metrics-server. tests/observe has one.
  - {name: hello, source: examples/hello, replicas: 2, autoscaling: false}
  - {name: herald, source: examples/herald, replicas: 2}
# Needs public images. Only the scenario site has them, and says so in its environment.
molecule_public_services:
  - {name: guestbook, source: examples/guestbook, replicas: 1}
# The guestbook only looks whether its mail server accepts connections.
slipway_resources:
  - {type: smtp, outputs: {host: kube-dns.kube-system.svc, port: 53}}
slipway_images_lock: "{{ slipway_state_dir }}/images.lock.yml"

kind_node_image: "{{ lookup('ansible.builtin.env', 'SLIPWAY_NODE_IMAGE') or 'quickest' }}"

registry_port: 5101
registry_pull_port: 5102
ingress_http_port: 8180
ingress_https_port: 8543
kind_api_port: 17443

# In the checkout, so that a killed run leaves nothing in the user's data folder.
slipway_backups: {keep: 7d, store: {path: ".slipway-backups/{{ slipway_environment }}"}}

# The simulated AWS. Its EKS is the cluster of the scenarios. Its folder is outside of the environment's, since it also changes in check mode.
aws_account_id: "123456789012"
molecule_world: "{{ slipway_project_dir }}/.slipway/molecule-world"
kind_token_webhook: "{{ molecule_world }}/token-webhook.yaml"
molecule_region: eu-central-1
molecule_zone: example.com
molecule_team: "arn:aws:iam::{{ aws_account_id }}:role/Team"
molecule_operator: ghcr.io/external-secrets/external-secrets
molecule_aws: "{{ molecule_state.url }}"
molecule_state: "{{ lookup('ansible.builtin.file', molecule_world ~ '/state.json') | from_json }}"
# As on EKS, nodes pull from ECR with their own permissions. The simulated AWS serves these registries.
molecule_aws_registries:
  - {host: "{{ aws_account_id }}.dkr.ecr.{{ molecule_region }}.amazonaws.com", endpoint: "{{ molecule_pull }}", ca_file: "{{ molecule_state.ca_file }}"}
  - {host: "{{ molecule_operator | split('/') | first }}", endpoint: "{{ molecule_pull }}", ca_file: "{{ molecule_state.ca_file }}"}
molecule_pull: "https://{{ molecule_state.address }}:{{ molecule_state.ports.pull }}"
