---
# Removes an environment from AWS: list, ask, remove, and search again. The list and the last search use the same query.
# vars/teardown.yml computes __teardown from what these tasks find.
- name: Read the services' names and secrets
  slipway.platform.score_info:
    services: "{{ slipway_services }}"
    project_dir: "{{ slipway_project_dir }}"
    namespace: "{{ slipway_namespace }}"
    domain: "{{ slipway_domain }}"
    login_secret: "{{ slipway.login_secret or omit }}"
    released: "{{ release_result.services | default(omit) }}"
    warn: false
  register: __slipway_score

- name: Read the state of the cluster
  slipway.platform.eks_cluster_info:
    name: "{{ eks_name }}"
  register: __teardown_cluster

- name: Check that the cluster's state is known
  ansible.builtin.assert:
    that: __teardown_cluster.status != 'unknown'
    fail_msg: >-
      cannot find out whether cluster {{ eks_name }} exists, so nothing was touched:
      {{ __teardown_cluster.problems | join('; ') | slipway.platform.printable }}
    quiet: true

- name: Check that the cluster is not another environment's
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/claims.yml"
  vars:
    __claims: "{{ lookup('slipway.platform.environment', 'cluster_claim') }}"

- name: Create a folder for a temporary kubeconfig
  ansible.builtin.tempfile:
    state: directory
    prefix: slipway-teardown-
  check_mode: false
  changed_when: false
  register: __teardown_folder

- name: Remove the environment
  block:
    - name: Find the environment's resources
      ansible.builtin.include_tasks: "{{ __tasks }}/teardown/find_parts.yml"

    - name: Show what will be removed and what stays
      ansible.builtin.debug:
        msg: "{{ __teardown.listing }}"
      vars: {__slipway_heading: What will be removed and what stays}

    - name: Remove the resources
      ansible.builtin.include_tasks: "{{ __tasks }}/teardown/remove.yml"
      when: __teardown.pending and not ansible_check_mode
  always:
    - name: Remove the temporary kubeconfig
      ansible.builtin.file:
        path: "{{ __teardown_folder.path }}"
        state: absent
      check_mode: false
      changed_when: false
      vars: {__slipway_deletes: true}
