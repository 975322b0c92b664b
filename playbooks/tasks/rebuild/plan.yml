---
# Plans a rebuild and asks for consent. Sets __rebuild, and takes the services from the saved release.
- name: Show what comes back
  slipway.platform.backup_rebuild:
    step: plan
    to: "{{ to | default('') | string }}"
  register: __rebuild

- name: Stop if there is nothing to do, or in check mode
  ansible.builtin.meta: end_play
  when: __rebuild.plan | length == 0 or ansible_check_mode

- name: Ask first
  ansible.builtin.import_tasks: "{{ __tasks }}/operations/confirmation.yml"
  vars:
    __confirmation_action: "{{ __rebuild.change }}"
    __confirmation_always: true
    __confirmation_records: "{{ not __rebuild.plan.fresh }}"

- name: Make and check the copies, and bring back the CA, the ledger, the keys and the images
  slipway.platform.backup_rebuild:
    step: files
    start: "{{ start | default('') }}"
    damaged: "{{ damaged | default(false) }}"
    registry_dir: "{{ registry_data_dir | default(slipway_state_dir ~ '/registry/data') if registry_provider == 'local' and not slipway.guest_of else '' }}"
  register: __rebuild_saved

- name: Take the services from the saved release
  ansible.builtin.import_tasks: "{{ __tasks }}/rebuild/released.yml"
