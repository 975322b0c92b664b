---
# ansible-playbook playbooks/deploy.yml -i local
# Last stage of site.yml: releases the services and shows a summary.
- name: Deploy the services
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: deploy
    slipway_results: [release_result, observability_result, backup_result]
    __answers: "{{ __release.answers | default([]) }}"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/opening/full.yml
      tags: always

  tasks:
    - name: Release the services, and save what that changes
      block:
        # In the first run with backups, the restore point before a migration needs it earlier than the CronJobs do.
        - name: Ensure the image with restic
          ansible.builtin.include_tasks: tasks/deploy/backup_image.yml
          when: slipway.saves_files and release_result is defined and not slipway.backups.image
          tags: backup

        - name: Release the services
          ansible.builtin.include_tasks: tasks/deploy/release_checkout.yml
          tags: release

        # A service that fails in the embedded cluster may only show that its pod network is broken.
        - name: Check the pod network
          ansible.builtin.include_tasks: tasks/kind.yml
          vars: {__slipway_entry_point: network}
          when:
            - __answers | map(attribute='fails') is any
            - __kind_cluster is defined # this run has included the role
          tags: kind

        - name: Remove what no revision needs any more
          ansible.builtin.import_tasks: tasks/deploy/unused.yml
          tags: release

        - name: Ensure the backups
          ansible.builtin.include_tasks: tasks/backup.yml
          when: slipway.conditions.has_backups
          tags: backup

        - name: Name the data that no service uses
          ansible.builtin.import_tasks: tasks/deploy/unused_data.yml
          tags: release

        - name: Save the results of the roles
          ansible.builtin.import_tasks: tasks/ending/save_results.yml
          tags: always
      always:
        # A failed release may have used new secrets, too.
        - name: Save the secrets and records
          ansible.builtin.import_tasks: tasks/ending/save_state.yml
          tags: always

  post_tasks:
    - name: Wait for the DNS records
      ansible.builtin.import_tasks: tasks/deploy/await_dns.yml
      tags: release

    - name: Show the summary
      slipway.platform.summary:
        environment: "{{ slipway_environment }}"
        ca_file: "{{ ingress_result.ca_file }}"
        kubeconfig: "{{ slipway.kubeconfig }}"
        namespace: "{{ slipway_namespace }}"
        services: "{{ release_result.services }}"
        answers: "{{ __answers }}"
        own_gateway: "{{ slipway.closing.own_gateway }}"
        versions: "{{ slipway.closing.versions }}"
        stages: "{{ __slipway_stages }}"
        notes: "{{ slipway.closing.notes + __slipway_start.notes | default([]) }}"
        next_steps: "{{ slipway.closing.next_steps }}"
        path: "{{ slipway_state_dir }}/summary.json"
      tags: release

    - name: Check the answers of the checkout's services
      ansible.builtin.import_tasks: tasks/ending/failing_services.yml
      tags: release

    - name: Check the first backups
      ansible.builtin.import_tasks: tasks/ending/first_backups.yml
      tags: backup
