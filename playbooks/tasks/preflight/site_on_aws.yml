---
# The checks of site.yml that only AWS needs. vars/site.yml sets __site_roles: the roles that will run.
- name: Check the routes for AWS's load balancer
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/balancer.yml"
  when: "'ingress' in __site_roles or 'release' in __site_roles"

- name: Check the owners of the resources on AWS
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/claims.yml"
  vars:
    __claims: "{{ lookup('slipway.platform.environment', 'claims', roles=__site_roles) }}"

- name: Estimate the monthly cost on AWS
  ansible.builtin.import_tasks: "{{ __tasks }}/checks/estimate.yml"
