---
# ansible-playbook playbooks/secret.yml -i local -e secret=STRIPE_KEY -e file=~/stripe.txt [-e service=shop] [-e confirm=prod]
#   -e dotenv=.env                       set all own secrets that this file has, in place of secret and file
#   -e secret=STRIPE_KEY -e unset=true   remove a value that no pod uses
#   -e list=true                         only list the own secrets, and which have a value
# Sets or replaces the value of an own secret, also before the first run, and restarts the pods that use it. It releases nothing else.
# `./slipway local secret` runs this playbook, and also takes values from a prompt or from standard input.
# An "own" secret is one whose value the team supplies.
# tasks/checks/score.yml sets __slipway_score, and tasks/state/read_results.yml sets __slipway_returned.
- name: Manage the values of own secrets
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.own_secret_info:
      store: "{{ slipway.secret_store }}"
      secrets: "{{ slipway_secrets + __slipway_score.resources.secret }}"
      planned: "{{ __checkout.resources.secret | default([]) }}"
      service: "{{ service | default('') }}"
  vars:
    slipway_stage: secret
    __if_asleep: "{{ 'goes on' if slipway_reads else 'wakes' }}"
    __first_check: {further_roles: [secrets]}
    slipway_needs: []
    slipway_results: [secrets_result]
    slipway_reads: "{{ list | default(false) | bool }}"
    __unsets: "{{ unset | default(false) | bool }}"
    __deliverable: "{{ (__imported if dotenv is defined else __found).deliverable }}"
    __reaches_pods: "{{ secrets_result is defined and not __set.waits }}"
    __delivers: "{{ __reaches_pods and not ansible_check_mode }}"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Check the options
      ansible.builtin.assert:
        that:
          - >-
            __given == ([] if slipway_reads else ['secret'] if __unsets else ['dotenv'] if dotenv is defined else ['secret', 'file'])
            and not (slipway_reads and __unsets)
          - file | default(dotenv) | default('') not in ['-', '/dev/stdin']
        fail_msg: >-
          name the secret and a file with its value: -e secret=STRIPE_KEY -e file=stripe.txt; or give only -e dotenv=FILE, -e list=true, or
          -e secret=STRIPE_KEY -e unset=true. For a prompt or standard input, run ./slipway <environment> secret set STRIPE_KEY
        quiet: true
      vars:
        __given: "{{ ['secret'] * (secret is defined) + ['file'] * (file is defined) + ['dotenv'] * (dotenv is defined) }}"

  tasks:
    - name: Read the checkout, whose secrets the next promotion needs
      slipway.platform.score_info:
        services: "{{ slipway_services }}"
        project_dir: "{{ slipway_project_dir }}"
        namespace: "{{ slipway_namespace }}"
        domain: "{{ slipway.domain }}"
        resources: "{{ slipway_resources | default([]) }}"
        released: "{{ release_result.services | default({}) }}"
        warn: false
      register: __checkout
      when: slipway.services != slipway_services

    - name: Find the secret
      slipway.platform.own_secret_info:
        alias: "{{ secret | default(omit) }}"
        purpose: "{{ 'list' if slipway_reads else 'unset' if __unsets else 'set' }}"
        services: "{{ __checkout.services | default(__slipway_score.services) | list }}"
        namespace: "{{ slipway_namespace }}"
        unknown: "{{ __slipway_returned.unknown | default('') }}"
      register: __found

    - name: Show the secrets
      ansible.builtin.debug:
        msg: "{{ __found.lines }}"
      vars: {__slipway_heading: The secrets}
      when: (slipway_reads or (__unsets and not __found.chosen)) and __found.lines | length > 0

    - name: Say that no secret has a value
      ansible.builtin.debug:
        msg: "no own secret of that name has a value, so nothing {{ 'would change' if ansible_check_mode else 'was changed' }}"
      vars: {__slipway_check_mode_message: true}
      when: (slipway_reads or (__unsets and not __found.chosen)) and __found.lines | length == 0

    - name: Stop if there is nothing to change
      ansible.builtin.meta: end_play
      when: slipway_reads or (__unsets and not __found.chosen)

    # Before the first run, nothing uses the value, and there is no cluster to keep the record.
    - name: Ask first, and record the change
      ansible.builtin.import_tasks: tasks/operations/confirmation.yml
      vars:
        __confirmation_action: "{{ 'import secrets' if dotenv is defined else ('unset' if __unsets else 'set') ~ ' the secret ' ~ __found.chosen.title }}"
      when: slipway.kubeconfig | length > 0 or __slipway_returned.unknown | default('') | length > 0

    - name: Ensure the value
      slipway.platform.own_secret:
        store: "{{ slipway.secret_store | combine({'kms_key': secrets_kms_key | default('')}) }}"
        name: "{{ __found.chosen.name | default(omit) }}"
        file: "{{ file | default(dotenv) | default(omit) }}"
        state: "{{ 'absent' if __unsets else 'present' }}"
        secrets: "{{ slipway_secrets + __slipway_score.resources.secret + __checkout.resources.secret | default([]) if dotenv is defined else omit }}"
        service: "{{ service | default('') }}"
      register: __set

    - name: Find the secrets that have a value now
      slipway.platform.own_secret_info:
      register: __imported
      when: dotenv is defined and __delivers

    - name: Ensure the copies for the services
      ansible.builtin.include_tasks: tasks/secrets.yml
      when: __delivers

    - name: Deliver the value to the pods
      when: __delivers
      block:
        - name: Save the result of the role
          ansible.builtin.import_tasks: tasks/finalize/save_results.yml

        - name: Ensure the pods that use it
          slipway.platform.own_secret_restart:
            kubeconfig: "{{ slipway.kubeconfig }}"
            namespace: "{{ slipway_namespace }}"
            name: "{{ __set.secrets[0].name }}"
            others: "{{ __set.secrets[1:] | map(attribute='name') }}"
            timeout: "{{ release_timeout | default(omit) }}"
          register: __restart

    - name: Find the pods that a new value would replace
      slipway.platform.own_secret_restart:
        kubeconfig: "{{ slipway.kubeconfig }}"
        namespace: "{{ slipway_namespace }}"
        name: "{{ __renewed[0] }}"
        others: "{{ __renewed[1:] }}"
      vars:
        __renewed: "{{ __set.secrets | selectattr('changed') | map(attribute='name') }}"
      register: __users
      when: ansible_check_mode and __set.changed and not __unsets and __reaches_pods

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __titles | zip(__states) | map('join', ' ') | join(', ') }}{{ '' if __unsets else '; ' ~ __then }}"
      vars:
        __slipway_check_mode_message: true
        __titles: "{{ [__found.chosen.title] if __found.chosen else __set.secrets | map(attribute='title') }}"
        __states: "{{ __set.secrets | map(attribute='changed') | map('ternary', __new, __same) }}"
        __same: "has {{ 'no' if __unsets else 'this' }} value already{{ ' and would stay so' * ansible_check_mode }}"
        __until: "{{ slipway.secret_store.waiting_dir }} until a run on this machine creates the cluster"
        __then: "{{ __would if ansible_check_mode else __pods }}"
        __would: >-
          {{ 'nothing would change' if not __set.changed
          else 'it would wait in ' ~ __until if __set.waits
          else 'the pods of ' ~ __users.users | join(', ') ~ ' would restart with it' if __users.users | default([])
          else 'the next release would use it' }}
        __new: "{{ (['is removed', 'would be removed'] if __unsets else ['is set', 'would get a new value'])[ansible_check_mode | int] }}"
        __pods: >-
          {{ 'it waits in ' ~ __until if __set.waits
          else 'the pods of ' ~ __restart.users | join(', ') ~ ' run with it' if __restart.users | default([]) else 'the next release uses it' }}
