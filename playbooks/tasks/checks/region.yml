---
- name: Check that no failover has left this region
  slipway.platform.backup_region:
    site: "{{ lookup('slipway.platform.site') }}"
    home: "{{ slipway.home }}"
    provisions: "{{ __provisions | default(false) }}"
