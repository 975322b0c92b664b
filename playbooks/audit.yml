---
# ansible-playbook playbooks/audit.yml -e kubeconfig=FILE [-e context=NAME] [-e namespaces=A,B] [-e answers=FOLDER] [-e output=FOLDER] [-e strict=true]
# ansible-playbook playbooks/audit.yml -i prod [-e probes=all]
# Checks any cluster against 40 items of production readiness, and writes audit.html, audit.json and audit.xml.
# It only reads the cluster, except for the probes (active tests) that you name.
# Exit status: 2 if an item fails, or with strict=true if one is unknown; otherwise 0.
# vars/audit.yml sets __audit_inventory (whether the inventory is read), __audit_name and __audit_answers.
# tasks/operations/audit_environment.yml sets __audited.
- name: Audit the cluster
  hosts: localhost
  gather_facts: false
  vars_files: [vars.yml, vars/audit.yml]
  vars:
    slipway_stage: audit
    slipway_reads: true
    # `probes` is a list, or a text with commas.
    __probes: "{{ probes | default([]) }}"
    __probe_names: "{{ __probes.split(',') | map('trim') | select if __probes is string else __probes }}"
    __kubeconfig: "{{ slipway.kubeconfig if __audit_inventory else kubeconfig | default(lookup('ansible.builtin.env', 'KUBECONFIG')) }}"
    # In Jinja, `namespace` is a built-in function, so only a lookup finds the variable of that name.
    __namespace: "{{ lookup('ansible.builtin.vars', 'namespace', default=[slipway_namespace] if __audit_inventory else []) }}"
  tasks:
    - name: Check the inventory and the report, and read the results of the roles
      ansible.builtin.include_tasks: tasks/preflight/report.yml
      when: __audit_inventory

    - name: Show that the inventory is left out
      ansible.builtin.debug:
        msg: the records of {{ slipway_environment }} are not read, because you named the cluster by its kubeconfig
      when: kubeconfig is defined and slipway_environment is defined

    - name: Check that a cluster is named
      ansible.builtin.assert:
        that: __kubeconfig | length > 0
        fail_msg: say which cluster is meant, with -e kubeconfig=FILE, with the variable KUBECONFIG, or with the inventory of its environment, such as -i prod
        quiet: true

    - name: Collect the records of the environment
      ansible.builtin.include_tasks: tasks/operations/audit_environment.yml
      when: __audit_inventory

    - name: Answer the items of the checklists
      slipway.platform.audit:
        kubeconfig: "{{ __kubeconfig }}"
        context: "{{ context | default('') }}"
        namespaces: "{{ namespaces | default(__namespace) }}"
        name: "{{ __audit_name }}"
        environment: "{{ __audited | default({}) }}"
        probes: "{{ __probe_names }}"
        # The folder with the team's answers. The default folder need not exist.
        answers: "{{ __audit_answers if answers is defined or (__audit_inventory and __audit_answers is directory) else omit }}"
        directory: "{{ output | default(slipway_state_dir ~ '/reports' if __audit_inventory else '.slipway/audit') }}"
        page: "{{ report | default(omit) }}"
      register: __audit

    - name: Check that no item failed
      ansible.builtin.assert:
        that:
          - __audit.counts.failed == 0
          - __audit.counts.unknown == 0 or not strict | default(false) | bool
        fail_msg: "{{ __audit.counts.failed }} items failed, and {{ __audit.counts.unknown }} are unknown; their fixes are above"
        quiet: true
