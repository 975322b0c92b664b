---
# ansible-playbook playbooks/waiting.yml -i prod [-e path=waiting.json]
#   -e withdraw=v1.4.0 [-e service=hello]   remove that version from the list
# Shows the promotions that wait in this environment, and writes them as JSON for a scheduler. Only withdraw changes the environment.
- name: List the waiting promotions
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: waiting
    __any_role: true
    __lists_plans: true
  tasks:
    - name: Check the inventory, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/quick.yml

    - name: Read the waiting promotions
      slipway.platform.promotion_waiting:
        store: "{{ slipway.store }}"
        namespace: "{{ slipway_namespace }}"
        directory: "{{ slipway_state_dir }}"
        policy: "{{ __promotion.policy }}"
        withdraw: "{{ withdraw | default('') }}"
        service: "{{ service | default('') }}"
      register: __listed

    - name: Show the waiting promotions
      ansible.builtin.debug:
        msg: "{{ __listed.promotions or 'no promotion waits' }}"
      # The list would still have the version, below the line that says what would happen to it.
      when: not (ansible_check_mode and withdraw is defined)
      vars: {__slipway_heading: The waiting promotions}

    - name: Write the list
      ansible.builtin.copy:
        content: "{{ __listed.promotions | to_nice_json }}\n"
        dest: "{{ path }}"
        mode: "0644"
      when: path is defined
