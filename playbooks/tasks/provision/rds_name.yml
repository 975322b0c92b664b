---
# A fact, since slipway.rds_name reads postgres_name. As an input of the role, it would refer to itself.
- name: Set the name of the RDS instance as a fact
  ansible.builtin.set_fact:
    postgres_name: "{{ slipway.rds_name }}"
  tags: postgres

- name: Check that a name from the inventory leaves no data behind
  when: slipway.rds_names | length > 1 and postgres_snapshot | default('') | length == 0
  tags: postgres
  block:
    - name: List the RDS instances
      amazon.aws.rds_instance_info:
        filters: {db-instance-id: "{{ slipway.rds_names }}"}
      register: __rds_instances

    - name: Check that the named instance exists if the default one does
      ansible.builtin.assert:
        that: __rds_instances.instances | map(attribute='db_instance_identifier') | list != slipway.rds_names[1:]
        fail_msg: >-
          postgres_name is {{ slipway.rds_name }}, but RDS has no such instance, and the data is in {{ slipway.rds_names[1] }}. The services would get
          empty databases. Remove postgres_name from the inventory, or restore an instance with that name first (docs/operate/backups.md).
        quiet: true
