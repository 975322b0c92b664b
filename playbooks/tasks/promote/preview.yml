---
# Changes nothing. Sets __release (through the role release), and __goal if the promotion provisions.
# promote.yml sets __course (the steps that this promotion takes) and __coming (what it releases).
- name: Read the running release
  slipway.platform.release_info:
    kubeconfig: "{{ slipway.kubeconfig }}"
    name: "{{ slipway_namespace }}"
    namespace: "{{ slipway_namespace }}"
  register: __running
  when: __course.kubeconfig | length > 0

- name: Find the recorded images of the other services
  ansible.builtin.include_tasks: "{{ __tasks }}/state/recorded_images.yml"
  vars:
    __needed: "{{ __coming.others }}"
  when: __course.pulls

- name: Find the images that services name by tag
  slipway.platform.image_import:
  register: __imported
  check_mode: true
  when: slipway.tagged | length > 0

# Without any result of a role, so that provisioning does not alter it.
- name: Render the services for the plan's hash
  slipway.platform.score_render:
    services: "{{ release_services }}"
    project_dir: "{{ slipway_project_dir }}"
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
    restoring: true # the role decides about dangers
    images: "{{ release_images }}"
    imported: "{{ release_imported }}"
    resources: "{{ slipway_resources | default([]) }}"
    settings: >-
      {{ {'domain': slipway.domain, 'quota': release_quota | default({}), 'log_storage': release_log_storage | default('1Gi')}
         | combine(release_settings | default({})) }}
    patches: "{{ slipway.patches.services }}"
    stand_ins: true
  register: __goal
  when: __course.provisions

# A new environment has nothing to compare with, also while its first provisioning is incomplete.
- name: Show the changes to the manifests
  ansible.builtin.include_tasks:
    file: "{{ __tasks }}/release.yml"
    apply:
      check_mode: true
      diff: true
  vars:
    release_stand_ins: "{{ __course.provisions }}"
  when: ingress_result is defined and secrets_result is defined
