---
# ansible-playbook playbooks/render.yml -i stage -e path=../cluster-config [-e controller=flux] [-e controller=argocd -e repository=URL]
# Writes the manifests of the release that runs into the folder, for GitOps with Flux or Argo CD (docs/deliver/gitops.md).
# It changes nothing else.
# In tasks/, checks/score.yml sets __slipway_score, state/deployed.yml sets __slipway_deployed and slipway.kept, and
# state/recorded_images.yml sets __recorded.
- name: Write the manifests for GitOps
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: render
    __if_asleep: goes on
    __applies_score: true
    __first_check: {further_roles: [release], prerequisites: [services], refuses_questions: true, offline: true}
    __needs_ledger: true
    __scope_purpose: render
    slipway_reads: true
    slipway_offline: true
    slipway_needs: [cluster_result, registry_result, postgres_result, secrets_result, ingress_result]
    # The options of the command line override those of the inventory.
    __gitops: "{{ slipway_tree | default({}) | combine(__tree_typed | dict2items | selectattr('value') | items2dict) }}"
    __tree_typed:
      path: "{{ path | default('') }}"
      controller: "{{ controller | default('') }}"
      repository: "{{ repository | default('') }}"
      state_dir: "{{ slipway_state_dir }}"
  module_defaults:
    group/slipway.platform.registry_access: "{{ __promotion.access }}"
    slipway.platform.image_import: "{{ __promotion.tagged }}"
  pre_tasks:
    - name: Check everything, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Check that the folder is named
      ansible.builtin.assert:
        that: __gitops.path is defined
        fail_msg: "name the folder for the manifests, such as a clone of the repository that the cluster reads: -e path=../cluster-config"
        quiet: true

  tasks:
    - name: Find the current images
      ansible.builtin.import_tasks: tasks/state/recorded_images.yml
      vars:
        __needed: "{{ __slipway_score.builds | map(attribute='name') | reject('in', slipway.kept.images) }}"
      when: __slipway_deployed.definitions | length == 0

    # Only an environment that builds images has them in a result.
    - name: Find the images that services name by tag
      slipway.platform.image_import:
      register: __render_imported
      check_mode: true
      when: slipway.tagged | length > 0 and image_result is not defined and __slipway_deployed.definitions | length == 0

    - name: Write the manifests
      ansible.builtin.import_tasks: tasks/release.yml
      vars:
        release_services: "{{ slipway.services }}"
        release_definitions: "{{ __slipway_deployed.definitions }}"
        release_images: "{{ __recorded.images | default({}) | combine(slipway.kept.images) }}"
        release_imported: "{{ __render_imported.references | default((image_result | default({})).imported) | default({}) | combine(slipway.kept.imported) }}"
