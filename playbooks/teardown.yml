---
# ansible-playbook teardown.yml -i prod [--check] [-e confirm=prod] [-e slipway_purge=true] [-e save=false]
# With backups, it first saves the data, and removes nothing if that fails. save=false leaves that out.
# Removes the environment. On AWS, it first asks for the environment's name (or takes it from confirm) and keeps backups of the data (docs/environments/aws.md).
# Locally, it keeps the registry's data and the CA, so that the next `make local` is quick and browsers still trust it. slipway_purge=true removes them, too.
# local takes local-stage and local-prod with it. Each of these can also go alone.
# They are its "guests", since they run in its cluster. vars/teardown.yml sets the variables __teardown_*.
- name: Remove the environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/teardown.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
  vars:
    slipway_stage: teardown
  pre_tasks:
    - name: Check and lock the environment
      ansible.builtin.import_tasks: tasks/preflight/teardown.yml

  tasks:
    - name: Remove the guests of the embedded cluster, or ask before removing this guest
      ansible.builtin.include_tasks: tasks/teardown/guests.yml
      when: cluster_provider == 'kind'

    - name: Save the data first
      ansible.builtin.include_tasks: tasks/teardown/save.yml
      when: cluster_provider == 'kind'

    - name: End the soaks
      ansible.builtin.include_tasks: tasks/teardown/leave.yml
      when: cluster_provider == 'kind'

    - name: Remove the guest from the cluster
      ansible.builtin.include_tasks: tasks/teardown/guest.yml
      when: __teardown_alone

    - name: Remove the registry
      ansible.builtin.import_role:
        name: slipway.platform.registry
      vars:
        registry_state: absent
        registry_name: "slipway-{{ slipway.local_name }}-registry"
        registry_network: "slipway-{{ slipway.local_name }}"
        registry_path: "{{ slipway.state_dir }}/registry"
      when: slipway.runs_cluster and registry_provider == 'local'

    - name: Remove the kind cluster
      ansible.builtin.import_role:
        name: slipway.platform.kind
      vars:
        kind_state: absent
        kind_name: "slipway-{{ slipway.local_name }}"
        kind_directory: "{{ slipway.state_dir }}/kind"
        kind_kubeconfig: "{{ slipway.state_dir }}/kubeconfig"
        kind_kubectl: "{{ slipway.state_dir }}/bin/kubectl"
      when: slipway.runs_cluster

    - name: Remove or keep the secrets on their server
      ansible.builtin.include_tasks: tasks/teardown/mirrored.yml
      when: cluster_provider == 'kind' and slipway.secret_provider.mirrored

    - name: Remove the local files of the environment
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ __teardown_files }}"
      when: cluster_provider == 'kind'
      vars: {__slipway_deletes: true}

    - name: Remove the environment from AWS
      ansible.builtin.include_tasks: tasks/teardown/aws.yml
      when: cluster_provider == 'eks'

    - name: Say what is gone, and what stays
      ansible.builtin.debug:
        msg: "{{ lookup('slipway.platform.teardown', purge=__teardown_purge).local_ending }}"
      when: cluster_provider == 'kind'

    - name: Show what stays in AWS
      ansible.builtin.debug:
        msg: >-
          the AWS resources of {{ slipway.providers | select('in', ['ecr', 'rds', 'aws']) | join(', ') }} stay: teardown only removes them together with an EKS
          cluster. To remove them, run each role with registry_state, postgres_state, secrets_state or ingress_state: absent
      when: cluster_provider == 'kind' and slipway.on_aws
