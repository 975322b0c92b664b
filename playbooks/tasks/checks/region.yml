---
# Refuses to work in a region that a failover has left. The caller sets __provisions if the run creates resources.
- name: Check that no failover has left this region
  slipway.platform.backup_region:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    provisions: "{{ __provisions | default(false) }}"
