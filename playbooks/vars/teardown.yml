---
# For teardown.yml: the local files to remove, and the state of the environment on AWS as far as it is known.
__teardown_purge: "{{ slipway_purge | default(false) | bool }}"
__teardown_files: "{{ [slipway_state_dir] if __teardown_purge else [slipway_state_dir ~ '/results', slipway_state_dir ~ '/summary.json'] }}"
# A guest that leaves a cluster which stays.
__teardown_alone: "{{ slipway.guest_of | length > 0 and __teardown_with_host is not defined and kind_result is defined }}"

__teardown_kubeconfig: "{{ __teardown_folder.path ~ '/kubeconfig' if __teardown_cluster.status in ['ACTIVE', 'UPDATING'] else '' }}"
__teardown_state_backend: "{{ slipway.home | combine({'kubeconfig': __teardown_kubeconfig}) }}"
__teardown_seen:
  purge: "{{ __teardown_purge }}"
  cluster_status: "{{ __teardown_cluster.status }}"
  inside: "{{ __teardown_inside | default({}) }}"
  looks: "{{ (__teardown_last | default(__teardown_looks | default({}))).results | default([]) }}"
  last_snapshot: "{{ (__teardown_database | default({})).final_snapshot | default('') }}"
__teardown: "{{ lookup('slipway.platform.teardown', **__teardown_seen) }}"
