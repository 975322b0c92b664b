---
- name: Check inventory and machine, and lock the environment
  slipway.platform.preflight:
    environment: "{{ slipway.name or inventory_dir | basename }}"
    settings: "{{ slipway.run.versions | combine(slipway.run.missing) }}"
    checks: "{{ slipway.run.mistakes + [__slipway_reports, __own_cluster] + __slipway_checks | default([]) }}"
    inventory: "{{ __slipway_score is not defined or __slipway_allowed is defined }}" # once in a run, and again when it gets more roles
    roles: "{{ slipway.run.validates }}"
    files: "{{ __needs.files }}"
    root: "{{ __needs.root }}"
    programs: "{{ __needs.programs }}"
    packages: "{{ __needs.packages }}"
    ports: "{{ __needs.ports }}"
    own_processes: "slipway-{{ slipway.local_name }}-"
    disk: "{{ __needs.disk }}"
    memory: "{{ __needs.memory }}"
    nodes: "{{ __needs.nodes }}"
    tags: "{{ slipway.run.roles }}"
    asked: "{{ ansible_run_tags }}"
    absent: "{{ slipway.run.absent }}"
    absent_because: "{{ __slipway_returned.unknown | default('') if slipway.home else 'no results can be read until the inventory is right' }}"
    aws: "{{ slipway.run.aws or omit }}"
    prerequisites: "{{ lookup('slipway.platform.environment', 'prerequisites') }}"
    lock: "{{ __needs.lock }}"
    directory: "{{ slipway_state_dir | default(omit) }}"
  vars:
    __needs: "{{ slipway.run.machine }}"
    __own_cluster:
      that: "{{ not (__needs.root and __slipway_returned.elsewhere | default('')) }}"
      otherwise: "the embedded cluster has its data in {{ __slipway_returned.elsewhere | default('') }}, and this run would replace it: run it in that checkout"
