---
# build.yml, provision.yml, deploy.yml and services.yml choose some stages of site.yml with __only_stages.
__site_stages: "{{ __only_stages | default(['build', 'provision', 'deploy']) }}"
__left_out: "{{ slipway_stage not in __site_stages }}"

# The roles that the stages and the tags select, and those of them that work inside the cluster.
__site_roles_by_stage:
  build: [registry, image]
  provision: "{{ slipway.roles | reject('in', ['registry', 'image', 'release']) }}"
  deploy: [release, backup]
__site_roles: "{{ slipway.roles | select('in', __site_stages | map('extract', __site_roles_by_stage) | flatten) }}"
__site_in_cluster: "{{ __site_roles | reject('in', ['registry', 'image', 'kind', 'eks']) }}"
__site_is_whole: "{{ __only_stages is not defined and 'all' in ansible_run_tags and not ansible_skip_tags }}"

__answers: "{{ __release.answers | default([]) }}"

# The inputs of the shared tasks.
__all_data: "{{ ['postgres', 'backup'] is subset(__site_roles) }}"
__applies_score: true
__if_asleep: "{{ 'wakes' if __site_in_cluster else 'goes on' }}"
__lease_purpose: "a run of {{ 'all roles' if __site_is_whole else __site_roles | join(', ') }}"
# Earlier stages may create or repair the cluster, and one that pulls its state may be out of reach.
__lease_required: >-
  {{ slipway_stage == 'deploy' and __site_roles | intersect(['release', 'backup']) | length > 0 and not slipway.gitops }}
__only_if_needed: "{{ __site_is_whole and provision_if_needed | default(deploy_service is defined) | bool }}"
__provisions_in_cluster: "{{ __site_in_cluster | difference(['release']) | length > 0 }}"
__reads_nodes: true
