---
# ansible-playbook playbooks/reject.yml -i prod -e image=registry.example.com/stage/hello:v1.4.0-rc.1 -e "reason='loses orders'" \
#   -e signer=ada -e key=~/keys/ada.key
# Signs a rejection: this environment and those after it refuse the digest from now on, for promotions and rollbacks alike.
# The image may be a version, with -e service=hello or without: it stands for the images that are new in it.
# With -e everywhere=true, all environments refuse it.
# With -e lift=true, it lifts the rejections that apply here instead. That needs the key that signed them, or one in bypass.from of the policy.
- name: Reject an image, or lift its rejection
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: reject
    __any_role: true
    __signs: person
    __lifts: "{{ lift | default(false) | string | lower in ['true', 'yes'] }}"
  module_defaults:
    slipway.platform.promotion_statement:
      signer: "{{ __signer }}"
      judged_by: "{{ __promotion.rejections }}"
      services: "{{ slipway_services | default([]) | selectattr('name', 'defined') | map(attribute='name') }}"
      version_in:
        destination: "{{ __promotion.to }}"
        source: "{{ __promotion.from }}"
        service: "{{ service | default('') }}"
        store: "{{ slipway.store }}"
        namespace: "{{ slipway_namespace }}"
      ca_file: "{{ __promotion.ca_file }}"
      auth_file: "{{ __promotion.auth_file }}"
      aws_profile: "{{ slipway.aws.profile }}"
    slipway.platform.promotion_waiting: "{{ __promotion.waiting }}"
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    # A misspelt value must not sign the opposite.
    - name: Check the option lift
      ansible.builtin.assert:
        that: lift | string | lower in ['true', 'yes', 'false', 'no']
        fail_msg: "lift is {{ lift | slipway.platform.printable }}: write -e lift=true or -e lift=false"
        quiet: true
      when: lift is defined

    - name: Check the option everywhere
      ansible.builtin.assert:
        that: everywhere | string | lower in ['true', 'yes', 'on', '1', 'false', 'no', 'off', '0', '']
        fail_msg: "everywhere is {{ everywhere | slipway.platform.printable }}: write -e everywhere=true or -e everywhere=false"
        quiet: true
      when: everywhere is defined

    - name: Lift the rejection
      when: __lifts
      block:
        - name: Sign the attestation that lifts it
          slipway.platform.promotion_statement:
            lift:
              image: "{{ image }}"
              reason: "{{ reason }}"
              everywhere: "{{ everywhere | default(false) | bool }}"
              rejections: "{{ __promotion.rejections }}"
          register: __lift

        - name: Show the result of the lift
          ansible.builtin.debug:
            msg: "{{ __lift.lines | slipway.platform.printable }}"
          vars: {__slipway_check_mode_message: true}

        - name: Stop after the lift
          ansible.builtin.meta: end_play

    - name: Sign the rejection
      slipway.platform.promotion_statement:
        statements:
          - type: rejected
            images: ["{{ image }}"]
            fields: "{{ {'reason': reason} | combine({} if everywhere | default(false) | bool else {'environment': slipway_environment}) }}"
      register: __rejection

    # Without the cluster, the next try of such a promotion is denied and removes it.
    - name: Remove the promotions that wait for this digest
      slipway.platform.promotion_waiting:
        rejected: "{{ __rejection.statements | map(attribute='digest') }}"
        store_optional: true
      vars: {__slipway_deletes: true}

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __rejection.lines }}"
      vars: {__slipway_check_mode_message: true}
