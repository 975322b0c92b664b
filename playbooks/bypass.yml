---
# ansible-playbook playbooks/bypass.yml -i prod -e images=registry.example.com/hello@sha256:... -e "reason='orders are lost'" \
#   -e signer=alice -e key=~/keys/alice.key [-e gates=promotion] [-e hours=1]
# Signs an emergency bypass for these images, separated by commas. It counts if `bypass` of the policy names the signer.
# The gate `promotion` lets site.yml -e checkout=true release them. Other gates, such as soak or windows, are opened for promote.yml.
- name: Sign a bypass
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/promotion.yml]
  vars:
    slipway_stage: bypass
  tasks:
    - name: Begin the stage
      ansible.builtin.import_tasks: tasks/begin.yml

    - name: Attach the bypass to the images
      slipway.platform.promotion_statement:
        statements:
          - type: bypassed
            images: "{{ (images | default(undef('name the images: -e images=<registry>/<service>@<digest>'))).split(',') | map('trim') }}"
            fields:
              environment: "{{ slipway_environment }}"
              gates: "{{ (gates | default('promotion')).split(',') | map('trim') }}"
              reason: "{{ reason | default(undef('say why the bypass is needed: -e reason=<text>')) }}"
              expires: "{{ '%Y-%m-%dT%H:%M:%SZ' | strftime(now().timestamp() + hours | default(1) | float * 3600, utc=true) }}"
        signer: "{{ __promotion_signer }}"
        ca_file: "{{ __promotion.ca_file }}"
        auth_file: "{{ __promotion.auth_file }}"
        aws_profile: "{{ slipway.aws.profile }}"
      register: __promotion_bypass

    - name: Show the bypass's reference
      ansible.builtin.debug:
        msg: "{{ item.digest }} has a bypass: {{ item.reference }}"
      loop: "{{ __promotion_bypass.statements }}"
      loop_control:
        label: "{{ item.digest }}"

    - name: End the stage
      ansible.builtin.import_tasks: tasks/end.yml
