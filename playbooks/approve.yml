---
# ansible-playbook playbooks/approve.yml -i prod -e version=v1.4.0 -e signer=ada -e key=~/keys/ada.key [-e hours=24]
#   --check                    only show the plan that waits for this version
#   --diff                     show all of it, not only its summary
#   -e plan_hash=sha256:...    sign only if it is still the plan with this hash
#   -e accept=NAME,NAME        accept the losses and breaks that the trial on a copy of the data has found
#   -e plan=plan.json          take the plan from a file, instead of from the environment's cluster
# Shows the plan and signs an approval that is valid for the given hours, or a period such as 30m, unless the policy would not count it.
# The approval is attached to the digests in their source registry.
- name: Approve a promotion plan
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  module_defaults:
    slipway.platform.promotion_statement:
      signer: "{{ __signer }}"
      judged_by: "{{ __promotion.rejections }}"
      ca_file: "{{ __promotion.ca_file }}"
      auth_file: "{{ __promotion.auth_file }}"
      aws_profile: "{{ slipway.aws.profile }}"
    slipway.platform.promotion_waiting: "{{ __promotion.waiting }}"
  vars:
    slipway_stage: approve
    __any_role: true
    __lists_plans: "{{ plan is not defined }}"
    __signs: person
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    - name: Find the waiting plan
      slipway.platform.promotion_waiting:
        version: "{{ version | default(undef('name the waiting version, with -e version=v1.4.0, or a saved plan, with -e plan=plan.json'), true) }}"
        service: "{{ service | default('') }}"
        policy: "{{ __promotion.policy }}"
      register: __listed
      when: plan is not defined

    - name: Sign the approval
      slipway.platform.promotion_statement:
        services: "{{ slipway_services | map(attribute='name', default='') }}"
        approve:
          plan: "{{ plan if plan is defined else __listed.plans[0] }}"
          hash: "{{ plan_hash | default('') }}"
          accept: "{{ accept | default('') }}"
          environment: "{{ slipway_environment }}"
          period: "{{ hours | string if hours is defined else omit }}"
          named: "{{ lookup('slipway.platform.promotion', 'approved') }}"
          # Anybody may read the plan with --check, which then takes the inventory's key.
          reader: "{{ signer is not defined and key is not defined }}"
          details: "{{ ansible_diff_mode }}"
      register: __approval

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ __approval.lines }}"
      vars: {__slipway_check_mode_message: true}
