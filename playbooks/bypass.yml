---
# ansible-playbook playbooks/bypass.yml -i prod -e images=registry.example.com/hello@sha256:... -e "reason='orders are lost'" \
#   -e signer=alice -e key=~/keys/alice.key [-e gates=promotion] [-e hours=1, or a period such as 30m]
# Signs an emergency bypass for these images, separated by commas. It is refused unless `bypass` of the policy allows it.
# The gate `promotion` lets site.yml -e checkout=true release them. Other gates, such as soak or windows, are opened for promote.yml.
- name: Sign a bypass
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    slipway.platform.promotion_statement:
      signer: "{{ __signer }}"
      judged_by: "{{ __promotion.rejections }}"
      services: "{{ slipway_services | default([]) | selectattr('name', 'defined') | map(attribute='name') }}"
      ca_file: "{{ __promotion.ca_file }}"
      auth_file: "{{ __promotion.auth_file }}"
      aws_profile: "{{ slipway.aws.profile }}"
  vars:
    slipway_stage: bypass
    __any_role: true
    __signs: person
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    - name: Attach the bypass to the images
      slipway.platform.promotion_statement:
        statements:
          - type: bypassed
            images: "{{ (images | default(undef('name the images: -e images=<registry>/<service>@<digest>'))).split(',') | map('trim') }}"
            fields:
              environment: "{{ slipway_environment }}"
              gates: "{{ (gates | default('promotion')).split(',') | map('trim') }}"
              reason: "{{ reason | default(undef('say why the bypass is needed: -e reason=<text>')) }}"
            period: "{{ hours | default(1) | string }}"
      register: __bypass

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __bypass.lines }}"
      vars: {__slipway_check_mode_message: true}
