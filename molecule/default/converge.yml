---
- name: Run every role
  hosts: localhost
  gather_facts: false
  vars_files: [../../playbooks/vars.yml]
  module_defaults:
    group/slipway.platform.aws: {region: "{{ molecule_region }}", endpoint_url: "{{ molecule_aws }}"}
  tasks:
    - name: Run the checks that begin each playbook
      ansible.builtin.include_tasks: ../shared/begin.yml

    # The idle servers take processor time while the later roles run, so they come late. The server of s3 takes minutes to compile.
    - name: Run the role with the inputs of its scenario
      ansible.builtin.include_tasks: ../shared/role.yml
      loop: [registry, kind, image, eks, secrets, charts, ingress, release, redis, postgres, mysql, observability, amqp, backup]
      loop_control:
        loop_var: molecule_role
