---
# The checks before the first change of a run. The conditions slipway.opening.* are in _environment/model/opening.py.
- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/state/read_results.yml"
  when: slipway_state_dir is defined and not slipway.opening.lacks_state

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/checks/preflight.yml"

- name: End a check that can't read the state
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/opening/without_state.yml"
  when: slipway.opening.lacks_state

# As facts, since the inventory's own value wins, and a promotion must see that these inputs change.
- name: Set the namespace that may read the metrics
  ansible.builtin.set_fact:
    "{{ item.key }}": "{{ item.value }}"
  loop: "{{ slipway.scrapers | dict2items | rejectattr('key', 'in', query('ansible.builtin.varnames', '_scrape_namespaces')) }}"

- name: Check that no failover has left this region
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/checks/region.yml"
  when: slipway.opening.region

- name: Take the Lease
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/state/lease.yml"
  when: slipway.opening.lease

- name: Plan the rebuild
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/rebuild/plan.yml"
  when: slipway_stage == 'rebuild'

- name: Find the promoted services that this run keeps
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/state/find_promoted.yml"
  when: slipway_stage != 'rebuild'

# Before the check of the secrets, whose values may be among the absent data.
- name: Look for absent data
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/checks/absent_data.yml"
  when: slipway.opening.absent_data

- name: Read the services
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/checks/score.yml"

- name: Refuse data and images without backups
  ansible.builtin.fail:
    msg: "{{ slipway.opening.unsaved }}"
  when: slipway.opening.unsaved | length > 0

- name: Stop if a host name leads to another environment
  ansible.builtin.fail:
    msg: "{{ slipway.guests.unreachable }}"
  when: slipway.opening.unreachable

- name: Refuse routes that AWS's load balancer can't take
  ansible.builtin.fail:
    msg: "{{ slipway.balancer_mistakes | join('; ') }}"
  when: slipway.opening.balancer

- name: Check that the nodes can run the images that services name
  slipway.platform.image_fit_info:
  module_defaults:
    slipway.platform.image_fit_info: "{{ __promotion.ready_images }}"
  when: slipway.opening.ready_images

- name: Check that the team's own certificate fits the host names
  slipway.platform.gateway_certificate_info:
    hostnames: "{{ slipway.hosts }}"
    files: "{{ slipway.own_certificate.files }}"
    acm: "{{ slipway.own_certificate.acm }}"
  when: slipway.opening.own_certificate

# If the cluster does not answer yet, the role ingress checks it later.
- name: Check the team's gateway
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/checks/gateway.yml"
  when: slipway.opening.gateway and __slipway_lease.held | default(true)

- name: Check that no resource of others has a name that this run needs
  ansible.builtin.import_tasks: "{{ __slipway_playbooks }}/tasks/checks/claims.yml"
  when: slipway.opening.claims

- name: Check that every secret has a value
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/checks/secret_values.yml"
  when: slipway.opening.secrets | length > 0

- name: Check the backup storage and its key
  slipway.platform.backup_store:
    backups: "{{ slipway.backups }}"
    state: checked
    new_store: "{{ new_store | default(false) }}"
  when: slipway.opening.backup_key

- name: Estimate the monthly cost on AWS
  ansible.builtin.include_tasks: "{{ __slipway_playbooks }}/tasks/checks/estimate.yml"
  when: slipway.opening.estimate
