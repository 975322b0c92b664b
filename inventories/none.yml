---
# The default inventory when -i is missing. Reading any of these variables fails and asks for an environment.
all:
  hosts:
    localhost:
      ansible_connection: local
  vars:
    slipway_environment: &which "{{ undef('no environment selected: pass one from inventories/, such as -i local') }}"
    slipway_state_dir: *which
    slipway_services: *which
    cluster_provider: *which
