---
# ansible-playbook playbooks/secret.yml -i local -e secret=STRIPE_KEY -e file=~/stripe.txt [-e service=shop] [-e confirm=prod]
# Sets or replaces the value of an own secret, also before the first run, and restarts the pods that use it. It releases nothing else.
# `./slipway local secret set STRIPE_KEY` runs this playbook, and also takes the value from a prompt or from standard input.
- name: Set the value of a secret
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    group/slipway.platform.aws: {region: "{{ slipway.aws.region }}", profile: "{{ slipway.aws.profile }}"}
  vars:
    slipway_stage: secret
    slipway_needs: []
    slipway_results: [secrets_result]
    __slipway_deliverable: "{{ __found.deliverable }}"
    __delivers: "{{ secrets_result is defined and not __set.waits and not ansible_check_mode }}"
  pre_tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml

    - name: Check the options
      ansible.builtin.assert:
        that: secret is defined and file is defined and file not in ['-', '/dev/stdin']
        fail_msg: >-
          name the secret and a file with its value: -e secret=STRIPE_KEY -e file=stripe.txt. For a prompt or standard input, run
          ./slipway <environment> secret set STRIPE_KEY
        quiet: true

  tasks:
    - name: Read the checkout, whose secrets the next promotion needs
      slipway.platform.score_info:
        services: "{{ slipway_services }}"
        project_dir: "{{ slipway_project_dir }}"
        namespace: "{{ slipway_namespace }}"
        domain: "{{ slipway_domain }}"
        resources: "{{ slipway_resources | default([]) }}"
        released: "{{ (release_result | default({})).services | default({}) }}"
      register: __checkout
      when: slipway.services != slipway_services

    - name: Find the secret
      slipway.platform.own_secret_info:
        store: "{{ slipway.secret_store }}"
        secrets: "{{ slipway_secrets + __slipway_score.resources.secret }}"
        planned: "{{ __checkout.resources.secret | default([]) }}"
        alias: "{{ secret }}"
        service: "{{ service | default('') }}"
      register: __found

    # Before the first run, nothing uses the value, and there is no cluster to keep the record.
    - name: Ask first, and record the change
      ansible.builtin.import_tasks: tasks/consent.yml
      vars:
        __consent_action: "set the secret {{ __found.chosen.title }}"
      when: slipway.kubeconfig | length > 0 or __slipway_returned.unknown | default('') | length > 0

    - name: Ensure the value
      slipway.platform.own_secret:
        store: "{{ slipway.secret_store | combine({'kms_key': secrets_kms_key | default('')}) }}"
        name: "{{ __found.chosen.name }}"
        file: "{{ file }}"
      register: __set

    - name: Ensure the copies for the services
      ansible.builtin.include_tasks: tasks/secrets.yml
      when: __delivers

    - name: Bring the value to the pods
      when: __delivers
      block:
        - name: Save the result of the role
          ansible.builtin.import_tasks: tasks/end.yml

        - name: Ensure the pods that use it
          slipway.platform.own_secret_restart:
            kubeconfig: "{{ slipway.kubeconfig }}"
            namespace: "{{ slipway_namespace }}"
            name: "{{ __found.chosen.name }}"
            timeout: "{{ release_timeout | default(omit) }}"
          register: __restart

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/save.yml

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __found.chosen.title }} {{ __state }}{{ '' if ansible_check_mode else '; ' ~ __pods }}"
      vars:
        __state: "{{ 'has this value already' if __set is not changed else 'would get a new value' if ansible_check_mode else 'is set' }}"
        __pods: >-
          {{ 'it waits in ' ~ slipway.secret_store.waiting_dir ~ ' until a run on this machine creates the cluster' if __set.waits
          else 'the pods of ' ~ __restart.users | join(', ') ~ ' run with it' if __restart.users | default([]) else 'the next release uses it' }}
