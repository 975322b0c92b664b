---
# Records in the registry that no image runs here any more. Include this while the cluster and the registry still
# answer. It needs no key, and its failure does not stop the teardown.
# vars/teardown.yml sets __teardown and __teardown_kubeconfig, and vars.yml sets __scope.
- name: End the soaks of the environment's images
  when: not ansible_check_mode
  block:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: "{{ __tasks }}/state/read_results.yml"
      when: cluster_provider == 'eks' and __teardown.reached and registry_result is not defined

    - name: Ensure that the registry records that nothing runs
      slipway.platform.deployed_publish:
        step: teardown
        store: "{{ slipway.store | combine({'kubeconfig': __teardown_kubeconfig} if cluster_provider == 'eks' else {}) }}"
        scope: "{{ __scope }}"
        released: "{{ release_result.services | default({}) }}"
      when: registry_result is defined
  rescue:
    - name: Show that the soaks may not have ended
      ansible.builtin.debug:
        msg: "the registry may still tell that images run in {{ slipway_environment }}: promote nothing from it that had not soaked"
