---
# The checks of rebuild.yml. It is urgent, and the region of the inventory may be down, so it asks AWS for little.
# failover.yml sets __failover, and vars.yml sets __takes_lease.
- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
  when: slipway_state_dir is defined

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"
  vars:
    __first_check: {roles: "{{ slipway.roles }}", prerequisites: [cluster, account, backups], mounts_backups: true}

- name: Name the namespace that may read the metrics
  ansible.builtin.import_tasks: "{{ __tasks }}/state/scrapers.yml"

- name: Check that no failover has left this region
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/region.yml"
  when: slipway.standby_region | length > 0 and __failover is not defined

- name: Take the Lease
  ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
  when: __takes_lease

- name: Plan the rebuild
  ansible.builtin.import_tasks: "{{ __tasks }}/rebuild/plan.yml"

- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"

- name: Check the host names of a shared cluster
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/guests.yml"

- name: Check the routes for AWS's load balancer
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/balancer.yml"

- name: Check the images that services name
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/ready_images.yml"

- name: Check the team's gateway
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/gateway.yml"
  when: ingress_provider == 'existing'

- name: Check the owners of the resources on AWS
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/claims.yml"
  vars:
    __claims: "{{ lookup('slipway.platform.environment', 'claims', roles=slipway.roles, with_hosts=false) }}"
  when: slipway.on_aws

- name: Estimate the monthly cost on AWS
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/estimate.yml"
  when: slipway.on_aws
