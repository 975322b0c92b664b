---
# Runs the probes that audit.yml names in __probe_names. Then sets __audited, which tells the audit where the
# environment's records are. vars.yml sets __promotion, state/read_results.yml sets __slipway_returned, and the first
# two tasks set __slipway_score and __ledger.
- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"

- name: Read the ledger
  ansible.builtin.import_tasks: "{{ __tasks }}/state/ledger.yml"
  vars:
    __ledger_optional: true

- name: Say what the probes will do
  slipway.platform.audit:
    kubeconfig: "{{ slipway.kubeconfig }}"
    probes: "{{ __probe_names }}"
    announce: true
  register: __audit_announced
  when: __probe_names | length > 0

- name: Run the probes that act on the services
  when: __asked | length > 0
  vars:
    __asked: "{{ __audit_announced.probes | default([]) | difference(['alert']) }}"
    __services: "{{ slipway.services }}"
  block:
    - name: Check that the services run
      ansible.builtin.assert:
        that: release_result is defined and __slipway_returned.asleep | length == 0
        fail_msg: the probes need running services, but {{ slipway_environment }} has no release or is asleep; audit without probes, or start the services
        quiet: true

    # A release beside a probe would fail, or make the probe fail.
    - name: Take the Lease of the environment
      slipway.platform.lease:
        state_backend: "{{ slipway.state_backend }}"
        purpose: audit
        wait: "{{ slipway_lease_wait | default(omit) }}"

    - name: Collect the evidence
      ansible.builtin.import_tasks: "{{ __tasks }}/operations/evidence.yml"

    - name: Give the Lease back
      slipway.platform.lease:
        state_backend: "{{ slipway.state_backend }}"
        state: released

# Provisioning sets these, too, so they are among the settings that it has recorded.
- name: Set the namespace that may read the metrics
  ansible.builtin.import_tasks: "{{ __tasks }}/state/scrapers.yml"

- name: Set the name of the RDS instance
  ansible.builtin.set_fact:
    postgres_name: "{{ slipway.rds_name }}"
  when: postgres_provider == 'rds'

- name: Set the locations of the records as a fact
  ansible.builtin.set_fact:
    __audited:
      backup_environment: "{{ lookup('slipway.platform.backup_environment') }}"
      state_dir: "{{ slipway_state_dir }}"
      inventory_dir: "{{ inventory_dir }}"
      policy: "{{ __promotion.policy }}"
      ledger: "{{ __promotion.ledger }}"
      ledger_problem: "{{ __ledger.problem }}"
      services: "{{ __slipway_score.services }}"
      settings: "{{ lookup('slipway.platform.infrastructure') }}"
      pulls: "{{ slipway.gitops | length > 0 }}"
      mesh: "{{ slipway.mesh.release.mode | default('') }}"
      login: "{{ slipway.login or eks_oidc | default({}) }}"
      receivers: "{{ __receivers | map(attribute='name') | difference(__heartbeats | map(attribute='name')) | sort }}"
  vars:
    __receivers: "{{ observability_receivers | default([]) }}"
    __heartbeats: "{{ __receivers | selectattr('heartbeat', 'defined') | selectattr('heartbeat') }}"
