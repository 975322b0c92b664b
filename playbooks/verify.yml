---
# ansible-playbook playbooks/verify.yml -i local [-e service=hello] [-e strict=true] [-e rollout=false] [-e deadline=600]
# Checks every deployed service, or only the given one, and saves the evidence. To check that a release loses no request, it replaces the pods of the
# service, unless rollout is false. Then it shows the age of the last backups and drill.
# With slipway_tree, it first waits until the cluster runs what is committed, for at most `deadline` seconds.
# Exit status: 2 if a check fails, or with strict=true if the result of an attempted check is UNKNOWN; otherwise 0.
# tasks/operations/evidence.yml sets __evidence.
- name: Verify the services of the environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: verify
    __if_asleep: wakes
    slipway_needs: [cluster_result, registry_result, ingress_result, release_result]
    __services: "{{ slipway.services | selectattr('name', 'eq', service) if service is defined else slipway.services }}"
    __unfinished: "{{ slipway.gitops | length == 0 and __running.revisions[-1:] | map(attribute='status') == ['pending'] }}"
    __synced: "{{ __running.synced | union(__afterwards.synced) | sort }}"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Check that there is a service to verify
      ansible.builtin.assert:
        that: __services | length > 0
        fail_msg: >-
          there is no service {{ service | default('at all') }} in slipway_services of environment {{ slipway_environment }};
          there are: {{ slipway.services | map(attribute='name') | join(', ') or 'none' }}
        quiet: true

  tasks:
    - name: Wait for the cluster to run what is committed
      slipway.platform.gitops_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        gitops: "{{ slipway.gitops }}"
        environment: "{{ slipway_environment }}"
        namespace: "{{ slipway_namespace }}"
        services: "{{ __services | map(attribute='name') | select('in', release_result.services) }}"
        recorded: "{{ release_result.services }}"
        wait: "{{ deadline | default(600) }}"
      register: __pulled
      when: slipway.gitops | length > 0

    - name: Tell the registry what runs
      ansible.builtin.import_tasks: tasks/deploy/publish_deployed.yml

    - name: Check that the commit has arrived
      ansible.builtin.assert:
        that: __pulled.arrived
        fail_msg: "nothing was verified: {{ __stands | map(attribute='subject') | zip(__stands | map(attribute='reason')) | map('join', ': ') | join('; ') }}"
        quiet: true
      vars:
        __stands: "{{ __pulled.findings | slipway.platform.printable }}"
      when: slipway.gitops | length > 0

    # The saved result can be outdated: rollbacks, rollouts and other machines change the release, too.
    - name: Read the running release
      slipway.platform.release_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        name: "{{ slipway_namespace }}"
        namespace: "{{ slipway_namespace }}"
      register: __running

    - name: Collect the evidence
      ansible.builtin.import_tasks: tasks/operations/evidence.yml
      vars:
        __usual: [answer, uptime, jobs, readiness, network, mesh, admission, secrets, observability]
        __asked: "{{ __usual + (['rollout'] if rollout | default(true) | bool else []) }}"

    - name: Look for pods that were synced meanwhile
      slipway.platform.release_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        name: "{{ slipway_namespace }}"
        namespace: "{{ slipway_namespace }}"
      register: __afterwards

    - name: Sign the verdicts
      vars:
        __verified: "{{ lookup('slipway.platform.promotion', 'verdicts', verdicts=__evidence.verdicts) }}"
      when: promotion_signer is defined and not ansible_check_mode and not __unfinished and __synced | length == 0
      block:
        - name: Attach the service specs to the images
          slipway.platform.deployed_attach:
            store: "{{ slipway.store }}"
            scope: "{{ __scope }}"
            services: "{{ slipway.services }}"
            images: "{{ __verified | map(attribute='images') | flatten }}"
          register: __described

        - name: Sign the verdicts at the images
          slipway.platform.promotion_statement:
            statements: "{{ __verified }}"
            releases: "{{ __described.releases }}"
            signer: "{{ promotion_signer }}"
            ca_file: "{{ registry_result.ca_file }}"
            auth_file: "{{ registry_result.auth_file }}"
            aws_profile: "{{ slipway.aws.profile }}"
          when: __verified | length > 0

    - name: Show why no verdict is attached
      ansible.builtin.debug:
        msg: >-
          no verdict was signed, because
          {{ 'synced files have answered in place of the image of ' ~ __synced | join(', ') ~ '; end `watch`'
          if __synced else 'a release has not ended and two versions may have answered; complete it' }}, then verify again
      when: (promotion_signer is defined and __unfinished) or __synced | length > 0

    # Backups belong to the environment, so they are no part of the verdict about an image.
    - name: Show the age of the last backups and drill
      slipway.platform.backup_status:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
      register: __backup_status

    - name: Show the result
      ansible.builtin.debug:
        msg: >-
          {{ __evidence.counts.PASS }} passed, {{ __evidence.counts.FAIL }} failed, {{ __evidence.counts.UNKNOWN }} unknown;
          records: {{ slipway_state_dir }}/evidence
      when: not ansible_check_mode

    - name: Check that nothing failed
      ansible.builtin.assert:
        that:
          - __verdicts | select('eq', 'FAIL') | length == 0
          - not (strict | default(false) | bool) or __verdicts | select('eq', 'UNKNOWN') | length == 0
        fail_msg: "{{ __verdicts | select('eq', 'FAIL') | length }} failed, {{ __verdicts | select('eq', 'UNKNOWN') | length }} unknown; see the verdicts above"
        quiet: true
      vars:
        # Leave out checks that were not attempted.
        __verdicts: "{{ __evidence.checks | selectattr('asked') | map(attribute='verdict') }}"

    - name: Check that no backup or drill is bad
      ansible.builtin.assert:
        that: __backup_status.findings | selectattr('verdict', 'in', __failing) | length == 0
        fail_msg: "a backup or the last drill is {{ __failing | join(' or ') }}; see their table above"
        quiet: true
      vars:
        __failing: "{{ ['bad', 'unknown'] if strict | default(false) | bool else ['bad'] }}"
