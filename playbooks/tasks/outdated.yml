---
- name: Stop if the run began with outdated results
  ansible.builtin.fail:
    msg: "the cluster of {{ slipway_environment }} answers now, and has newer results than this run began with: repeat this command"
