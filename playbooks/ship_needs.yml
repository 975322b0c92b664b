---
# Only for ./slipway ENVIRONMENT ship, which asks each environment on its route before the first step. Changes nothing.
- name: Read what a shipment needs here
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: ship_needs
    __any_role: true
    __scope_purpose: foresee
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    - name: Read the running versions of the other services, if only one is shipped
      ansible.builtin.import_tasks: tasks/state/deployed.yml
      when: deploy_service is defined

    - name: Read the services
      ansible.builtin.import_tasks: tasks/checks/score.yml
      vars: {__refuses_questions: true}

    - name: Find the secrets without a value
      slipway.platform.own_secret_info:
        store: "{{ slipway.secret_store }}"
        secrets: "{{ lookup('slipway.platform.promotion', 'ship_secrets') }}"
        cli_prefix: "{{ slipway.cli_prefix }}"
      register: __slipway_values

    - name: Return the needs to ./slipway
      ansible.builtin.set_stats:
        data:
          slipway_needs: "{{ lookup('slipway.platform.promotion', 'ship_needs') }}"
