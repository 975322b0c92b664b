---
# The checks of promote.yml before it plans. Any machine can make a plan; promote/provision.yml checks for more.
# vars/promote.yml sets __provisions and __rolls_back, and vars.yml sets __takes_lease.
- name: Choose the host that acts
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/one_host.yml"

- name: Read the results of earlier runs
  ansible.builtin.import_tasks: "{{ __tasks }}/state/read_results.yml"
  when: slipway_state_dir is defined

- name: Check inventory and machine
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/requirements.yml"
  vars:
    __further_problems: "{{ lookup('slipway.platform.promotion', 'first') }}"
    __first_check:
      later_roles: "{{ slipway.roles if __provisions else [] }}"
      further_roles: [release]
      # A rollback takes its images from the environment's own registry.
      prerequisites: "{{ ['company', 'record'] if __rolls_back else ['company', 'source', 'record'] }}"
      versions: [version, candidate]
      may_take_over: "{{ __rolls_back }}"

- name: Name the namespace that may read the metrics
  ansible.builtin.import_tasks: "{{ __tasks }}/state/scrapers.yml"

- name: Check that no failover has left this region
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/region.yml"
  when: slipway.standby_region | length > 0 and not __rolls_back

- name: Take the Lease
  ansible.builtin.include_tasks: "{{ __tasks }}/state/lease.yml"
  when: __takes_lease

- name: Find the promoted services that stay at their version
  ansible.builtin.import_tasks: "{{ __tasks }}/state/find_promoted.yml"

- name: Look for absent data
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/absent_data.yml"
  vars: {__all_data: false}
  when: slipway.backups | length > 0 and not (__provisions or __rolls_back)

- name: Read the services
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/score.yml"

- name: Check the host names of a shared cluster
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/guests.yml"

# A rollback must never wait for the backup storage, the gateway or the registries of others.
- name: Check what a new version needs
  when: not __rolls_back
  block:
    - name: Check that the backups cover data and images
      ansible.builtin.import_tasks: "{{ __tasks }}/checks/backups.yml"

    - name: Check the routes for AWS's load balancer
      ansible.builtin.import_tasks: "{{ __tasks }}/checks/balancer.yml"

    - name: Check the images that services name
      ansible.builtin.import_tasks: "{{ __tasks }}/checks/ready_images.yml"
      vars: {__promoted: true}

    - name: Check the team's gateway
      ansible.builtin.include_tasks: "{{ __tasks }}/checks/gateway.yml"
      when: ingress_provider == 'existing' and not slipway.gitops

    - name: Check the owners of the resources on AWS
      ansible.builtin.import_tasks: "{{ __tasks }}/checks/claims.yml"
      vars:
        __claims: >-
          {{ lookup('slipway.platform.environment', 'claims', roles=slipway.roles if __provisions else ['registry']) }}
      when: slipway.on_aws

- name: Check the values of the secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/secret_values.yml"
  vars: {__with_listed: "{{ __provisions }}"}
