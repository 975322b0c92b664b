---
# Restores the services' data during a rebuild. rebuild/plan.yml sets __rebuild, and vars.yml sets __promotion.
# Its plan lists the backup targets to restore in `parts`, and those that return with their whole server in `server`.
- name: Ensure the image with restic
  ansible.builtin.include_role:
    name: slipway.platform.backup
    tasks_from: image
    apply: {tags: backup, module_defaults: {slipway.platform.debian_image: "{{ slipway.pinned_images }}"}}
  vars:
    backup_settings: "{{ slipway.backups }}"
    backup_registry: "{{ slipway.registry }}"
  when: __rebuild.plan.parts | difference(__rebuild.plan.server) | length > 0
  tags: backup

- name: Record the rebuild, now that there is a cluster
  slipway.platform.consent:
    state_backend: "{{ slipway.state_backend }}"
    policy: "{{ __promotion.policy }}"
    change: "{{ __rebuild.change }}"
    answer: "{{ slipway_environment }}"
    by: "{{ requester | default('') }}"
  when: __rebuild.plan.fresh

# A repeated run needs them to tell which data is there.
- name: Save the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"

- name: Bring back the data of the services
  slipway.platform.backup_rebuild:
    step: data
    start: "{{ start | default('') }}"
    damaged: "{{ damaged | default(false) }}"
