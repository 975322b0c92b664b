---
- name: Check that no failover has left this region
  slipway.platform.backup_region:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    provisions: "{{ slipway_stage in ['build', 'provision'] or (slipway_stage == 'promote' and provision | default(false) | bool) }}"
