---
# For teardown.yml: the local files to remove, and the state of the environment on AWS as far as it is known.
# Each use evaluates these again, so they follow what the files in tasks/teardown/ have registered so far.
__teardown_purge: "{{ slipway_purge | default(false) | bool }}"
__teardown_files: "{{ [slipway_state_dir] if __teardown_purge else [slipway_state_dir ~ '/results', slipway_state_dir ~ '/summary.json'] }}"
# True if only a guest is removed: an environment that runs in the cluster of another one, its host.
# guests.yml passes __teardown_with_host when the host is removed, too.
__teardown_alone: "{{ slipway.guest_of | length > 0 and __teardown_with_host is not defined and kind_result is defined }}"

# Empty unless the EKS cluster is up. aws.yml registers __teardown_folder (temporary) and __teardown_cluster.
__teardown_kubeconfig: "{{ __teardown_folder.path ~ '/kubeconfig' if __teardown_cluster.status in ['ACTIVE', 'UPDATING'] else '' }}"
# slipway.state_backend says where the environment's state and Lease are. This reaches them with the temporary kubeconfig.
__teardown_state_backend: "{{ slipway.state_backend | combine({'kubeconfig': __teardown_kubeconfig}) }}"
__teardown_seen:
  purge: "{{ __teardown_purge }}"
  cluster_status: "{{ __teardown_cluster.status }}"
  # The objects in the cluster, from find_parts.yml.
  inside: "{{ __teardown_inside | default({}) }}"
  # The resources on AWS: from the search after the removal (remove.yml), or else the one before it (find_parts.yml).
  looks: "{{ (__teardown_last | default(__teardown_looks | default({}))).results | default([]) }}"
  # The name of the final snapshot of RDS, from find_parts.yml.
  last_snapshot: "{{ (__teardown_database | default({})).final_snapshot | default('') }}"
# _environment/model/teardown.py decides which parts are removed, and which stay.
__teardown: "{{ lookup('slipway.platform.teardown', **__teardown_seen) }}"
