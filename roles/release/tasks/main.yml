---
- name: Render the manifests
  ansible.builtin.import_tasks: render.yml

- name: Check the release, and prepare for it
  ansible.builtin.import_tasks: prepare.yml

# Exactly one of the next three includes runs, and registers __release. release_tree is empty without GitOps.
- name: Write the release to the GitOps repository
  ansible.builtin.include_tasks: gitops.yml
  when: release_tree | length > 0

# __release_in_steps is true if a service has a rollout strategy, or if release_only limits the run to some services.
- name: Release the services step by step
  ansible.builtin.include_tasks: rollout.yml
  when: release_tree | length == 0 and __release_in_steps

- name: Release the services at once
  ansible.builtin.include_tasks: cluster.yml
  when: release_tree | length == 0 and not __release_in_steps

# `waits`: the rollout continues with a later run. `left`: services in a rollout that this run has left alone.
- name: Attach the deployment attestation, unless the rollout continues later
  ansible.builtin.include_tasks: sign.yml
  when:
    - release_signer | length > 0 and release_tree | length == 0 and not ansible_check_mode
    - not __release.waits | default(false)
  vars:
    __release_serving: "{{ __release_rendered.services | dict2items | rejectattr('key', 'in', __release.left | default([])) | items2dict }}"

- name: Return the role's result
  ansible.builtin.set_fact:
    release_result:
      namespace: "{{ release_namespace }}"
      revision: "{{ __release.revision | default(0) }}"
      services: "{{ __release_rendered.services | default({}) }}"
      backups: "{{ __release_rendered.volumes | default([]) | map('combine', {'kind': 'volume'}) }}"
      rollout: "{{ {'next_time': __release.next_time, 'lines': __release.lines} if __release.waits | default(false) else {} }}"
