---
# ansible-playbook playbooks/restore.yml -i prod [-e key=FILE] [-e to=2026-12-01T10:00:00Z] [-e history=NAME] [-e confirm=prod] [--check]
# The part of restore.yml for the whole environment (docs/operate/restore.md): site.yml, with the saved secrets, data and release in place of new ones.
# It needs only the git repository, the store and a key. After an interruption, repeat the command.
# tasks/rebuild/plan.yml sets __rebuild. __failover is defined only if failover.yml has imported this playbook.
- name: Rebuild the environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.backup_rebuild:
      environment: "{{ lookup('slipway.platform.backup_environment') }}"
      state_backend: "{{ slipway.state_backend }}"
      plan: "{{ __rebuild.plan | default({}) }}"
      scope: "{{ __scope }}"
      services: "{{ slipway_services }}"
  vars:
    slipway_stage: rebuild
    __if_asleep: wakes
    __reads_nodes: true
    __restores: true
    rollout: full # no old version runs, so a canary has nothing to compare with
    slipway_results:
      [registry_result, image_result, kind_result, eks_result, ingress_result, postgres_result, secrets_result, observability_result, charts_result,
       release_result, backup_result]
  pre_tasks:
    - name: Choose the host that acts
      ansible.builtin.import_tasks: tasks/preflight/one_host.yml

    - name: End this play if a service is named, or a failover has nothing more to do
      ansible.builtin.meta: end_play
      when: service is defined or (__failover is defined and (ansible_check_mode or __failover.change | length == 0))

    - name: Check the options
      ansible.builtin.assert:
        that: resource is not defined and ansible_run_tags | list == ['all'] and ansible_skip_tags | length == 0
        fail_msg: "a rebuild has all roles and all lost data: leave out --tags, --skip-tags and -e resource, or name a service with -e service=NAME"
        quiet: true
      tags: always
      when: service is not defined

    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/rebuild.yml

  tasks:
    - name: Ensure the certificates of the local services
      ansible.builtin.import_tasks: tasks/local_ca.yml

    - name: Ensure the registry
      ansible.builtin.include_tasks: tasks/registry.yml
      when: not slipway.guest_of

    - name: Ensure the kind cluster
      ansible.builtin.include_tasks: tasks/kind.yml
      when: slipway.runs_cluster

    - name: Ensure the EKS cluster
      ansible.builtin.include_tasks: tasks/eks.yml
      when: cluster_provider == 'eks'

    - name: Check that the cluster is ready for the other roles
      ansible.builtin.include_tasks: tasks/provision/cluster_ready.yml

    - name: Bring back the secrets and records
      slipway.platform.backup_rebuild:
        step: records

    - name: Ensure the backup storage
      ansible.builtin.include_tasks: tasks/provision/backup_store.yml
      when: slipway.backups | length > 0

    - name: Ensure Istio before the gateway joins the mesh
      ansible.builtin.include_tasks: tasks/charts.yml
      vars: {__only_charts: "{{ slipway.mesh.first }}"}
      when: slipway.mesh.first | length > 0

    - name: Ensure the gateway
      ansible.builtin.import_tasks: tasks/ingress.yml
      vars: {__dns_records: "{{ 'keep' if __rebuild.plan.fresh else 'add' }}"}

    - name: Ensure the PostgreSQL databases
      ansible.builtin.import_tasks: tasks/postgres.yml
      vars:
        __database_restore: >-
          {{ {'history': __rebuild.plan.history, 'to': __rebuild.plan.to} if __rebuild.plan.recovers else {} }}

    - name: Check the isolation of logins
      ansible.builtin.include_tasks: tasks/checks/logins.yml
      when: slipway.logins_to_isolate | length > 0

    - name: Ensure the other servers
      ansible.builtin.include_tasks: "{{ __tasks }}/{{ __server_type }}.yml"
      loop: "{{ slipway.servers }}"
      loop_control: {loop_var: __server_type}

    - name: Ensure the secrets
      ansible.builtin.import_tasks: tasks/secrets.yml

    # Before the charts, because one of them may pull the services into the cluster.
    - name: Bring back the data
      ansible.builtin.include_tasks: tasks/rebuild/data.yml

    - name: Ensure the charts
      ansible.builtin.include_tasks: tasks/charts.yml
      when: slipway.conditions.has_charts

    - name: Ensure the location and the schedules of Velero
      ansible.builtin.include_tasks: tasks/provision/velero.yml
      vars: {__velero_required: false} # the services must come back without it
      when: slipway.conditions.has_velero

    - name: Ensure metrics, logs and alerts
      ansible.builtin.include_tasks: tasks/observability.yml
      when: slipway.conditions.has_observability

    - name: Check the rules and the autoscalers
      ansible.builtin.import_tasks: tasks/checks/monitoring.yml

    - name: Ensure the released images
      slipway.platform.backup_rebuild:
        step: images
      register: __rebuild_saved

    - name: Take the services from the saved release
      ansible.builtin.import_tasks: tasks/rebuild/released.yml

    - name: Release the services
      ansible.builtin.include_tasks: tasks/release.yml
      vars:
        release_services: "{{ slipway.services }}"
        release_images: "{{ slipway.kept.images }}"
        release_imported: "{{ slipway.kept.imported }}"
        release_registry: "{{ slipway.registry_access }}"
      when: slipway.services | length > 0

    - name: Note the new region in the backup storage
      slipway.platform.backup_region:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        state_backend: "{{ slipway.state_backend }}"
        step: move
        zones: "{{ eks_zones }}"
      when: __failover is defined

    # The records still name the load balancer of the lost cluster. They move only now that the services answer.
    - name: Move the DNS records
      ansible.builtin.include_tasks: tasks/ingress.yml
      vars:
        __dns_records: replace
      when: __rebuild.plan.fresh and ingress_provider == 'aws'

    - name: Ensure the backups
      ansible.builtin.include_tasks: tasks/backup.yml
      when: slipway.conditions.has_backups

    - name: Save the results of the roles
      ansible.builtin.import_tasks: tasks/finalize/save_results.yml

    - name: Save the rebuilt environment
      slipway.platform.backup_rebuild:
        step: finish

    - name: Show how to reach the services
      ansible.builtin.debug:
        msg: "{{ [slipway_environment ~ ' is back'] + slipway.closing.requests.values() | list }}"
      vars: {__slipway_heading: How to reach the services}
