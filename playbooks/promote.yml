---
# ansible-playbook promote.yml -i prod -e version=v1.4.0 -e candidate=v1.4.0-rc.2 [-e service=hello]
#   --check [-e save=plan.json]   show the plan, and save it; change nothing
#   -e plan=plan.json             carry out exactly this plan, or report what has changed since
#   -e provision=true             after the gates, first create or update what the version needs; the plan covers that change
#   -e commit=1a2b3c4             for pipelines: a missing build, verification or approval is a "not yet"
#   -e resume=true                for schedules: go on with the waiting plan, and begin no other
#   -e rollback=true              return to a version that was recorded here before: -e version=v1.3.0 -e rollback=true
# Exit status: 0 if the promotion is done (with --check: allowed), 75 if a gate says "not yet", 2 if a gate says no or a task failed.
- name: Promote images into the next environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/promotion.yml]
  vars:
    slipway_stage: promote
    # Provisioning needs what site.yml needs, but only once the gates allow it: any machine can make the plan.
    slipway_needs: "{{ __promotion_needs if not __promotion_provisions else undef() if __promotion_allowed is defined else [] }}"
    __promotion_needs: [cluster_result, registry_result, postgres_result, secrets_result, ingress_result]
    slipway_results: [release_result]
    __promotion_provisions: "{{ provision | default(false) | string | lower in ['true', 'yes'] }}"
    __promotion_known: "{{ __slipway_score.builds | map(attribute='name') }}"
    __promotion_names: "{{ slipway.kept.requested | list if __promotion_back else [service] if service is defined else __promotion_known }}"
    __promotion_back: "{{ rollback | default(false) | bool }}"
    # The request, as serving_info takes it. A new environment has to find its registry first.
    __slipway_promotion:
      from: "{{ __promotion.from if registry_result is defined else '' }}"
      candidate: "{{ candidate | default('') }}"
      commit: "{{ commit | default('') }}"
      service: "{{ service | default('') }}"
      version: "{{ version | default('') }}"
      rollback: "{{ __promotion_back }}"
      plan: "{{ plan | default('') }}"
    # Services that are not promoted now keep their running image. Those without a build have no versions: they come with the others.
    release_images: "{{ __promotion_before.images | default({}) | combine(slipway.kept.images, __promotion_plan.releases) }}"
    __promotion_before: "{{ __promotion_recorded if __promotion_pulls else __promotion_running }}"
    release_services: "{{ slipway.services | rejectattr('name', 'in', __promotion_absent) }}"
    release_imported: "{{ __promotion_imported.references | default({}) | combine(slipway.kept.imported) }}"
    release_only: "{{ __promotion_plan.releases | list + slipway.kept.way_back.removes | default([]) }}"
    release_registry: "{{ __promotion_registry }}"
    __promotion_absent: "{{ __promotion_known | difference(__promotion_current | list + __promotion_plan.releases | list) }}"
    __promotion_current: "{{ __promotion_before['images' if __promotion_pulls else 'services'] | default({}) | combine(slipway.kept.images) }}"
    # A cluster that pulls its state does not have it yet.
    __promotion_pulls: "{{ slipway.tree | length > 0 }}"
    __promotion_kubeconfig: "{{ '' if __promotion_pulls else slipway.kubeconfig }}"
  module_defaults:
    group/slipway.platform.aws: {region: "{{ slipway.aws.region }}", profile: "{{ slipway.aws.profile }}"}
    slipway.platform.promotion_waiting: "{{ __promotion_waiting }}"
    group/slipway.platform.registry_access:
      ca_file: "{{ __promotion.ca_file }}"
      auth_file: "{{ __promotion.auth_file }}"
      aws_profile: "{{ slipway.aws.profile }}"
    slipway.platform.promotion_plan:
      environment: "{{ slipway_environment }}"
      policy: "{{ __promotion.policy }}"
      services: "{{ __promotion_services | default([]) }}"
      requester: "{{ requester | default('' if plan is defined else __slipway_user) }}"
      environments: "{{ [__promotion_here | combine({'kubeconfig': __promotion_kubeconfig})] + __promotion.environments }}"
      moving_tags: "{{ __promotion.moving_tags }}"
      descriptions: "{{ slipway.kept.requested }}"
      way_back: "{{ slipway.kept.way_back }}"
      plan: "{{ plan | default(omit) }}"
      named:
        version: "{{ version | default('') | string }}"
        candidate: "{{ candidate | default('') | string }}"
        service: "{{ service | default('') | string }}"
        commit: "{{ commit | default('') | string }}"
        requester: "{{ requester | default('') | string }}"
        plan_hash: "{{ plan_hash | default(none) }}"
        rollback: "{{ rollback | bool if rollback is defined else none }}"
      begun: "{{ __promotion_kept }}"
      commit: "{{ commit | default('') }}"
      resume: "{{ resume | default(false) }}"
      store: "{{ slipway.store }}"
      store_optional: "{{ __promotion_waiting.store_optional }}"
      signer: "{{ __promotion_signer | default(omit, true) }}"
    slipway.platform.image_import:
      images: "{{ slipway.tagged }}"
      registry: "{{ __promotion.to }}"
      copied_from: "{{ __promotion.from }}"
      lock: "{{ slipway.images_lock }}"
  pre_tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml

    - name: Check the options of the promotion
      ansible.builtin.assert:
        that: item.that
        fail_msg: "{{ item.otherwise }}"
        quiet: true
      loop:
        - that: "{{ plan is defined or version is defined }}"
          otherwise: "name the version to promote, with -e version=v1.4.0 -e candidate=v1.4.0-rc.2, or a saved plan, with -e plan=plan.json"
        - that: "{{ provision | default(false) | string | lower in ['true', 'yes', 'false', 'no'] }}"
          otherwise: "write -e provision=true or -e provision=false"
        - that: "{{ rollback | default(false) | string | lower in __promotion_switch }}"
          otherwise: "rollback is {{ rollback | default('') | slipway.platform.printable }}: write -e rollback=true or -e rollback=false"
        - that: "{{ save is not defined or ansible_check_mode }}"
          otherwise: "save saves a plan that is not carried out: add --check"
        - that: "{{ not (__promotion_provisions and __slipway_returned.unknown | default('')) }}"
          otherwise: "provisioning needs the state of the environment: {{ __slipway_returned.unknown | default('') | slipway.platform.printable }}"
        - that: "{{ registry_result is defined or registry_provider != 'local' }}"
          otherwise: "the gates ask the registry, so start it first: {{ lookup('slipway.platform.playbook_command', 'site', tags='registry') }}"
        - that: "{{ service is not defined or service in __promotion_known or __promotion_back }}"
          otherwise: >-
            there is no service {{ service | default('') }} in slipway_services of {{ slipway_environment }} that is built from source;
            there are: {{ __promotion_known | join(', ') }}
        - that: "{{ ansible_check_mode or __promotion_signer | intersect(['key_file', 'kms_key', 'transit_key']) | length > 0 }}"
          otherwise: "name the key that signs the record: set promotion_signer in the inventory, or add -e signer=<name> -e key=<file>"
        - that: "{{ 'slipway.platform.exit_status' in lookup('ansible.builtin.config', 'CALLBACKS_ENABLED') }}"
          otherwise: "enable slipway.platform.exit_status in ansible.cfg (callbacks_enabled): without it, a waiting promotion would look like a completed one"
      loop_control:
        label: "{{ item.that }}"

  tasks:
    - name: Find the registry of a new environment
      ansible.builtin.include_tasks: tasks/first.yml
      when: registry_result is not defined

    - name: Read the ledger
      ansible.builtin.import_tasks: tasks/ledger.yml

    - name: List the requested images
      ansible.builtin.set_fact:
        __promotion_services: "{{ __promotion_services | default([]) + [__service] }}"
      vars:
        __recorded: "{{ slipway.kept.requested[item] if __promotion_back else {} }}"
        __tag: "{{ __recorded.version ~ '@' ~ __recorded.digest if __promotion_back else candidate | default(version) }}"
        __service:
          name: "{{ item }}"
          source: "{{ __promotion.to if __promotion_back else __promotion.from }}/{{ item }}:{{ __tag }}"
          destination: "{{ __promotion.to }}/{{ item }}"
          tags: "{{ [__recorded.version] if __promotion_back else [version] + __promotion.moving_tags }}"
          rollback: "{{ __promotion_back }}"
      loop: "{{ __promotion_names if plan is not defined else [] }}"

    - name: Resolve the image digests
      slipway.platform.promotion_plan:
        show: false
      register: __promotion_plan

    - name: Find out what the promotion would change
      ansible.builtin.include_tasks: tasks/preview.yml
      when: __promotion_plan.built

    - name: Plan the promotion and ask every gate
      slipway.platform.promotion_plan:
        manifests: "{{ __release.diff | default([]) if __release is defined or not __goal else [{'before': '', 'after': __goal.definitions | to_nice_yaml}] }}"
        # The diff of a tree compares files, which no server has touched.
        sent: "{{ __release.sent | default(__release.diff) | default([{'before': '', 'after': __goal.definitions | default([]) | to_json}]) }}"
        provisions: "{{ __provisions if __goal else omit }}"
        rolling_out: "{{ __release.begun | default(false) }}"
        save: "{{ (save | default(omit)) if ansible_check_mode else __promotion_kept }}"
        show: true
        details: "{{ ansible_diff_mode }}"
      vars:
        __goal: "{{ __promotion_goal if __promotion_provisions and __promotion_plan.built else {} }}"
        __provisions:
          settings: "{{ lookup('slipway.platform.infrastructure') }}"
          services: ["{{ __goal.definitions }}", "{{ __goal.strategies }}"]
      register: __promotion_plan

    - name: Stop if there is nothing to do
      ansible.builtin.meta: end_play
      when: __promotion_plan.stands

    # An outdated file says nothing about the plan that waits.
    - name: Keep the plan in the environment while it can pass
      slipway.platform.promotion_waiting:
        keep: "{{ __promotion_kept }}"
      when: not ansible_check_mode and not __promotion_plan.recorded and not (plan is defined and __promotion_plan.changed_since)

    # The plan has named the next steps, so the terminal shows no failure.
    - name: End with status 2 while the promotion waits for people or other jobs
      ansible.builtin.fail:
        msg: "{{ __verdicts | map(attribute='service') | zip(__gates, __verdicts | map(attribute='reason')) | map('join', ': ') | slipway.platform.printable }}"
      vars:
        __slipway_waits: true
        __verdicts: "{{ __promotion_plan.plan.verdicts | selectattr('outcome', 'equalto', 'deny') }}"
        __gates: "{{ __verdicts | map(attribute='gate') }}"
      when: __promotion_plan.outcome == 'deny' and __promotion_plan.waits

    - name: Fail if a gate denies the promotion
      ansible.builtin.fail:
        msg: "{{ __promotion_plan.changed_since | default(__promotion_plan.denials, true) | slipway.platform.printable }}"
      when: __promotion_plan.outcome == 'deny'

    - name: Set the exit status if a gate defers the promotion
      ansible.builtin.set_stats:
        data:
          slipway_exit_status: 75
          slipway_next_time: "{{ __promotion_plan.next_time }}"
      when: __promotion_plan.outcome == 'defer'

    - name: Save the waiting plan
      ansible.builtin.import_tasks: tasks/end.yml
      when: __promotion_plan.outcome == 'defer' and not ansible_check_mode

    - name: Stop if deferred or in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode or __promotion_plan.outcome == 'defer'

    - name: Take the Lease from another run, now that the rollback is allowed
      ansible.builtin.import_tasks: tasks/lease.yml
      when: take_over | default(false) | bool

    - name: Provision what the version needs
      ansible.builtin.include_tasks: tasks/provide.yml
      when: __promotion_provisions and not __promotion_plan.recorded

    - name: Carry out the promotion
      ansible.builtin.include_tasks: tasks/promote.yml
      when: not __promotion_plan.recorded

    - name: Record the promotion
      slipway.platform.promotion_record:
        plan: "{{ __promotion_kept }}"
        ledger: "{{ __promotion.ledger }}"
        store: "{{ slipway.store }}"
        kubeconfig: "{{ __promotion_kubeconfig }}"
        namespace: "{{ slipway_namespace }}"
        policy: "{{ __promotion.policy }}"
        signer: "{{ __promotion_signer }}"
        releases: "{{ __promotion_described.releases | default(omit) }}"
      register: __promotion_record

    - name: Remove the plan from the waiting ones
      slipway.platform.promotion_waiting:
        done: "{{ __promotion_kept }}"
        policy: "{{ __promotion.policy }}"

    - name: Remove what no revision needs any more
      ansible.builtin.import_tasks: tasks/unused.yml

    - name: Ensure the backups of what the version has added
      ansible.builtin.include_tasks: "tasks/{{ __slipway_role }}"
      loop: "{{ slipway.steps.backup }}"
      loop_control: {loop_var: __slipway_role}
      when: __promotion_provisions

    - name: Name the new volumes that have no backups yet
      ansible.builtin.debug:
        msg: "no CronJob saves {{ __promotion_unsaved | join(', ') }} yet: run site.yml --tags backup, or promote with -e provision=true"
      vars:
        __promotion_backup: "{{ backup_result | default({}) }}"
        __promotion_known_claims: "{{ __promotion_backup.backups | default([]) | map(attribute='claim') + __promotion_backup.scheduled | default([]) }}"
        __promotion_unsaved: "{{ (release_result | default({})).backups | default([]) | map(attribute='claim') | difference(__promotion_known_claims) }}"
      when: slipway.backups | length > 0 and __promotion_unsaved | length > 0

    - name: Save the result of that role
      ansible.builtin.include_tasks: tasks/save_results.yml
      vars:
        slipway_results: [backup_result]
      when: __promotion_provisions and slipway.backups | length > 0

    - name: Name the data that no service uses
      ansible.builtin.import_tasks: tasks/unused_data.yml

    - name: End the stage
      ansible.builtin.import_tasks: tasks/end.yml

    - name: Show the promoted images
      ansible.builtin.debug:
        msg: "{{ item.service }} {{ item.version }} in {{ slipway_environment }}: {{ (__urls + [__promotion_plan.references[item.service]]) | join('  ') }}"
      vars:
        __urls: "{{ release_result.services[item.service].urls | default([]) }}"
      loop: "{{ __promotion_record.records }}"
      loop_control:
        label: "{{ item.service }}"

    - name: Check that the verification passed
      ansible.builtin.assert:
        that: __promotion_passed | default(true)
        fail_msg: >-
          released and recorded, but the verification failed: see {{ slipway_state_dir }}/evidence. Do not promote this version further. To roll back, run
          {{ lookup('slipway.platform.playbook_command', 'promote', rollback=true, version='<the version before>') }}
        quiet: true
