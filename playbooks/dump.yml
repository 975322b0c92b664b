---
# ansible-playbook playbooks/dump.yml -i prod -e file=hello.dump [-e service=hello] [-e resource=db] [-e format=plain]
# Writes a dump of a service's database. It changes nothing in the environment, so it takes no Lease.
- name: Dump a database
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: dump
    __if_asleep: stops # without the Lease, it can't wake the databases
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    - name: Write the dump
      slipway.platform.postgres_dump:
        kubeconfig: "{{ slipway.kubeconfig }}"
        namespace: "{{ postgres_result.psql.namespace | default(omit) }}"
        pod: "{{ postgres_result.psql.pod | default(omit) }}"
        administrator: "{{ postgres_result.psql.administrator | default(omit) }}"
        bindings: "{{ postgres_result.bindings | default([]) }}"
        service: "{{ service | default('') }}"
        resource: "{{ resource | default('') }}"
        file: "{{ file | default('') }}"
        format: "{{ format | default(omit) }}"
