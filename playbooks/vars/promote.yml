---
__provisions: "{{ provision | default(false) | bool }}"
__rolls_back: "{{ rollback | default(false) | bool }}"

# The inputs of the shared tasks.
slipway_needs: >-
  {{ [] if __provisions
     else ['cluster_result', 'registry_result', 'postgres_result', 'secrets_result', 'ingress_result'] }}
__applied_roles: "{{ slipway.roles | reject('in', ['image', 'release']) }}"
__applies_score: true
__if_asleep: wakes
__lease_purpose: "{{ ('promote ' ~ version | default('')) | trim }}"
__lease_required: "{{ not (__provisions or slipway.gitops) }}" # a cluster that pulls its state may be out of reach
__needs_ledger: "{{ (plan is defined or __rolls_back) and registry_result is defined }}"
__only_if_needed: true
__reads_nodes: true
__save_required: false # backup storage that is unavailable must not fail a release that serves
__scope_purpose: promote
__shares_ledger: false
__signs: environment
