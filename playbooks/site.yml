---
# ansible-playbook site.yml -i local [--check --diff] [--tags ingress]
# Creates or updates the whole environment. To run one role alone, give its name as the tag.
# An environment that has received a promotion keeps its promoted services. To release the checkout there, with a signed bypass: -e checkout=true
# To build and release one service, and keep the others as they run: -e deploy_service=SERVICE
# To provision only if a setting or resource has changed, which deploy_service implies: -e provision_if_needed=true
# To run a migration that has completed before: -e migrate_again=SERVICE
# To give the images a further tag, by which promote.yml finds them all: -e tag=commit-1a2b3c4d5e6f
#
# tasks/<role>.yml calls a role with its inputs. tasks/preflight/site.yml lists the checks before the first change.
- name: Build the images from source
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/site.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: build
    slipway_results: [registry_result, image_result]
  pre_tasks:
    - name: Choose the host that acts
      ansible.builtin.import_tasks: tasks/preflight/one_host.yml
      tags: always

    - name: Check everything, and take the Lease
      ansible.builtin.include_tasks: tasks/preflight/stage.yml
      tags: always

  tasks:
    - name: Ensure the certificates of the local services
      ansible.builtin.import_tasks: tasks/local_ca.yml
      tags: [registry, postgres, ingress]

    - name: Start building the node image of a new cluster
      ansible.builtin.include_tasks: tasks/build/node_image.yml
      when: cluster_provider == 'kind' and kind_result is not defined and 'kind' in __site_roles
      tags: kind

    - name: Ensure the registry
      ansible.builtin.include_tasks: tasks/registry.yml
      when: not slipway.guest_of
      tags: registry

    - name: Ensure the images of the services
      ansible.builtin.include_tasks: tasks/image.yml
      when: not slipway.kept.all or slipway.tagged | length > 0
      tags: image

    - name: Check, tag and list the images
      ansible.builtin.import_tasks: tasks/build/finish_images.yml
      tags: image

    - name: Save the results of the roles
      ansible.builtin.include_tasks:
        file: tasks/finalize/save_results.yml
        apply: {tags: always}
      tags: always

- name: Provision the cluster and its services
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/site.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: provision
    slipway_results:
      [kind_result, eks_result, ingress_result, postgres_result, secrets_result, observability_result, charts_result,
       backup_result]
  pre_tasks:
    - name: Choose the host that acts
      ansible.builtin.import_tasks: tasks/preflight/one_host.yml
      tags: always

    - name: Begin the stage
      ansible.builtin.include_tasks: tasks/preflight/stage.yml
      tags: always

  tasks:
    - name: Find out whether provisioning is needed
      ansible.builtin.include_tasks:
        file: tasks/provision/shortcut.yml
        apply: {tags: always}
      when: __provisions_in_cluster
      tags: always

    - name: Go straight to the release if nothing else has changed
      ansible.builtin.meta: end_play
      when: __provisioning.left_out | default(false)
      tags: always

    - name: Ensure the kind cluster
      ansible.builtin.include_tasks: tasks/kind.yml
      when: slipway.runs_cluster
      tags: kind

    - name: Ensure the EKS cluster
      ansible.builtin.include_tasks: tasks/eks.yml
      when: cluster_provider == 'eks'
      tags: eks

    - name: Check that the cluster is ready for the other roles
      ansible.builtin.include_tasks: tasks/provision/cluster_ready.yml
      tags: always

    # Before the roles with data, whose pods may wait for the storage's mount.
    - name: Ensure the backup storage
      ansible.builtin.include_tasks: tasks/provision/backup_store.yml
      when: slipway.backups | length > 0
      tags: backup

    # A pod that ran before Istio would lose its connections when it joins.
    - name: Ensure Istio before the gateway joins the mesh
      ansible.builtin.include_tasks: tasks/charts.yml
      vars: {__only_charts: "{{ slipway.mesh.first }}"}
      when: slipway.mesh.first | length > 0 and not ingress_result.mesh | default(false)
      tags: charts

    - name: Ensure the gateway
      ansible.builtin.import_tasks: tasks/ingress.yml
      tags: ingress

    - name: Ensure the PostgreSQL databases
      ansible.builtin.import_tasks: tasks/postgres.yml
      tags: postgres

    - name: Check the isolation of logins
      ansible.builtin.include_tasks: tasks/checks/logins.yml
      when: slipway.logins_to_isolate | length > 0
      tags: release

    - name: Ensure the Redis instances
      ansible.builtin.include_tasks: tasks/redis.yml
      when: "'redis' in slipway.servers"
      tags: redis

    - name: Ensure the MariaDB servers
      ansible.builtin.include_tasks: tasks/mysql.yml
      when: "'mysql' in slipway.servers"
      tags: mysql

    - name: Ensure the RabbitMQ servers
      ansible.builtin.include_tasks: tasks/amqp.yml
      when: "'amqp' in slipway.servers"
      tags: amqp

    - name: Ensure the object storages
      ansible.builtin.include_tasks: tasks/s3.yml
      when: "'s3' in slipway.servers"
      tags: s3

    - name: Ensure the secrets
      ansible.builtin.import_tasks: tasks/secrets.yml
      tags: secrets

    # Before observability, which looks for their autoscalers and monitors.
    - name: Ensure the charts
      ansible.builtin.include_tasks: tasks/charts.yml
      when: slipway.conditions.has_charts
      tags: charts

    - name: Ensure the location and the schedules of Velero
      ansible.builtin.include_tasks: tasks/provision/velero.yml
      when: slipway.conditions.has_velero
      tags: backup

    - name: Ensure metrics, logs and alerts
      ansible.builtin.include_tasks: tasks/observability.yml
      when: slipway.conditions.has_observability
      tags: observability

    - name: Check the rules and the autoscalers
      ansible.builtin.import_tasks: tasks/checks/monitoring.yml

    - name: Save the results and the applied settings
      ansible.builtin.include_tasks: tasks/finalize/provisioning.yml
      tags: always

- name: Deploy the services
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/site.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: deploy
    slipway_results: [release_result, backup_result]
    __release_tag: "{{ tag | default('') }}"
  pre_tasks:
    - name: Choose the host that acts
      ansible.builtin.import_tasks: tasks/preflight/one_host.yml
      tags: always

    - name: Begin the stage
      ansible.builtin.include_tasks: tasks/preflight/stage.yml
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

        # A service that fails may only show that the pod network is broken. The role kind has set __kind_cluster.
        - name: Check the pod network
          ansible.builtin.include_tasks: tasks/kind.yml
          vars: {__kind_tasks: network}
          when: __answers | map(attribute='fails') is any and __kind_cluster is defined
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
          ansible.builtin.include_tasks:
            file: tasks/finalize/save_results.yml
            apply: {tags: always}
          tags: always
      always:
        # A failed release may have used new secrets, too.
        - name: Save the secrets and records
          ansible.builtin.import_tasks: tasks/finalize/save_state.yml
          tags: always

    - name: Show the summary, and check the answers and the first backups
      ansible.builtin.import_tasks: tasks/finalize/summary.yml
