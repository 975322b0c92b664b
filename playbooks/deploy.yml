---
# ansible-playbook playbooks/deploy.yml -i local
# Last stage of site.yml: releases the services and shows a summary. In a first run, observability follows the release.
- name: Deploy the services
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: {region: "{{ slipway.aws.region }}", profile: "{{ slipway.aws.profile }}"}
  vars:
    slipway_stage: deploy
    slipway_results: [release_result, observability_result, backup_result]
  pre_tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml
      tags: always

  tasks:
    # Before the release, because its failure is the time to read logs.
    - name: Note the way to the environment
      ansible.builtin.import_tasks: tasks/door.yml
      tags: release

    # In the first run with backups, the point before a migration needs it earlier than the CronJobs do.
    - name: Ensure the image with restic
      ansible.builtin.include_role:
        name: slipway.platform.backup
        tasks_from: image
        apply: {tags: backup, module_defaults: {slipway.platform.debian_image: "{{ slipway.pinned_images }}"}}
      vars:
        backup_registry: "{{ slipway.registry }}"
      when: slipway.saves_files and release_result is defined and not slipway.backups.image
      tags: backup

    - name: Release the services
      block:
        - name: Release the services
          ansible.builtin.import_tasks: tasks/release.yml
          vars:
            release_services: "{{ slipway.services }}"
            release_images: "{{ slipway.kept.images if slipway.kept.all else image_result.images | default({}) }}"
            release_imported: "{{ image_result.imported | default({}) | combine(slipway.kept.imported) }}"
            release_signer: "{{ promotion_signer | default({}) }}"
            release_registry: "{{ slipway.registry_access }}"

        - name: Note the end of the release
          ansible.builtin.set_fact:
            __slipway_released: true
          when: slipway_backups is defined
          tags: always
      always:
        - name: Save the secrets that a failed release may have used
          ansible.builtin.import_tasks: tasks/save.yml
          when: __slipway_released is not defined
          tags: always

    - name: Add observability after a first release
      ansible.builtin.include_tasks:
        file: tasks/answering.yml
        apply: {tags: observability}
      when: __slipway_observes_last | default(false)
      tags: observability

    - name: Remove what no revision needs any more
      ansible.builtin.import_tasks: tasks/unused.yml

    - name: Ensure the backups
      ansible.builtin.import_tasks: tasks/backup.yml

    - name: Name the data that no service uses
      ansible.builtin.import_tasks: tasks/unused_data.yml
      tags: release

  post_tasks:
    - name: End the stage
      ansible.builtin.import_tasks: tasks/end.yml
      tags: always

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/save.yml
      tags: always

    - name: Wait for the DNS records
      ansible.builtin.import_tasks: tasks/published.yml
      tags: release

    - name: Show the summary
      slipway.platform.summary:
        environment: "{{ slipway_environment }}"
        ca_file: "{{ ingress_result.ca_file }}"
        kubeconfig: "{{ slipway.kubeconfig }}"
        namespace: "{{ slipway_namespace }}"
        services: "{{ release_result.services }}"
        versions: "{{ slipway.closing.versions }}"
        stages: "{{ __slipway_stages }}"
        notes: "{{ slipway.closing.notes + __slipway_start.notes | default([]) }}"
        next_steps: "{{ slipway.closing.next_steps }}"
        path: "{{ slipway_state_dir }}/summary.json"
      tags: release
