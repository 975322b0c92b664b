---
# Include this while the cluster and the registry still answer. It needs no key, and stops no teardown.
- name: End the soaks of the environment's images
  when: not ansible_check_mode
  block:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: "{{ __tasks }}/state/read_results.yml"
      when: cluster_provider == 'eks' and __teardown.reached and registry_result is not defined

    - name: Ensure that the registry tells that nothing runs
      slipway.platform.deployed_publish:
        step: teardown
        store: "{{ slipway.store | combine({'kubeconfig': __teardown_kubeconfig} if cluster_provider == 'eks' else {}) }}"
        scope: "{{ __slipway_scope }}"
        released: "{{ release_result.services | default({}) }}"
      when: registry_result is defined
  rescue:
    - name: Show that soaks may go on
      ansible.builtin.debug:
        msg: "the registry may still tell that images run in {{ slipway_environment }}: promote nothing from it that had not soaked"
