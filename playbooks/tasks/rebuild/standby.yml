---
# Facts override the inventory, so all later tasks, and all variables that use aws_region, name the standby region.
- name: Check that the backups are outside the lost region
  slipway.platform.backup_region:
    step: choose
    registry_provider: "{{ registry_provider }}"
  register: __standby

- name: Note the lost region
  ansible.builtin.set_fact:
    __lost_region: "{{ aws_region | regex_escape ~ '(?![0-9])' if aws_region != __standby.variables.aws_region else '(?!)' }}"

- name: Set the standby region and its zones
  ansible.builtin.set_fact:
    aws_region: "{{ __standby.variables.aws_region }}"
    eks_zones: "{{ __standby.variables.eks_zones }}"

- name: Find the settings that still name the lost region
  ansible.builtin.set_fact:
    __left_behind: >-
      {%- set names = [] -%}
      {%- for name in query('ansible.builtin.varnames', '^(aws|eks|registry|ingress|postgres|secrets|observability|promotion|certificates|slipway)_')
            if lookup('ansible.builtin.vars', name, default='') | string is search(__lost_region) -%}
      {%-   set _ = names.append(name) -%}
      {%- endfor -%}
      {{ names | reject('regex', '.*_(tags|dir|file|backups)', match_type='fullmatch') | sort }}

- name: Check that the roles need nothing of the lost region
  ansible.builtin.assert:
    that: __needed | length == 0
    fail_msg: >-
      the lost region is still named in {{ __needed | join(', ') }}, so nothing was changed: write the values for {{ __standby.variables.aws_region }}
      in the inventory, and leave out -e aws_region and -e eks_zones
    quiet: true
  vars:
    __needed: "{{ __left_behind | reject('match', 'slipway_|certificates_|promotion_(?!to$)') | list }}"

- name: Show the settings that later runs and the services will miss
  ansible.builtin.debug:
    msg: "A failover does not use these settings, but they name the lost region: {{ __left_behind | join(', ') }}"
  when: __left_behind | length > 0

# A release looks for rejections there. The copies in the second registry have those that were promoted with them.
- name: Leave out the registry from which promotions copy
  ansible.builtin.set_fact:
    promotion_from: ""
  when: "'promotion_from' in __left_behind"
