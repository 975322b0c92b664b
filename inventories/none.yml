---
# Used if a command has no -i: reading one of these variables fails with a request to name the environment.
all:
  hosts:
    localhost:
      ansible_connection: local
  vars:
    slipway_environment: &which "{{ undef('say which environment is meant, with -i and the name of its folder in inventories/') }}"
    slipway_state_dir: *which
    slipway_services: *which
    cluster_provider: *which
