---
- name: Note the way to the environment for ./slipway
  slipway.platform.door:
    home: "{{ slipway.home | default(omit, true) }}"
    path: "{{ door | default(slipway_state_dir ~ '/door.json') }}"
    inventory: "{{ inventory_dir }}"
    policy: "{{ __slipway_policy }}"
    services: "{{ __named if __named | length == slipway_services | length else __slipway_score.services | list }}"
    tools_namespace: "{{ slipway.namespaces.postgres }}"
  vars:
    __named: "{{ slipway_services | selectattr('name', 'defined') | map(attribute='name') }}"
  when: inventory_dir | default(none) is string
