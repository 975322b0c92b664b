---
# Refuses to work in a region that a failover has left. The caller sets __provisions if the run creates resources.
- name: Check that no failover has left this region
  slipway.platform.backup_region:
    environment: "{{ lookup('slipway.platform.backup_environment') }}"
    state_backend: "{{ slipway.state_backend }}"
    provisions: "{{ __provisions | default(false) }}"
