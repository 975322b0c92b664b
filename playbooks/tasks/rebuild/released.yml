---
# Makes later tasks use the saved release instead of the checkout, by setting __slipway_deployed.
# The caller sets __rebuild_saved, a result of backup_rebuild.
- name: Set the saved release and its results as facts
  ansible.builtin.set_fact:
    "{{ item.key }}": "{{ item.value }}"
  loop: "{{ __rebuild_saved.results_of_roles | combine({'__slipway_deployed': __rebuild_saved.serving}) | dict2items }}"
  loop_control:
    label: "{{ item.key }}"
