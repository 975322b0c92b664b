---
# For playbooks that read an environment and write a report about it.
# vars.yml sets __writes_reports, and state/read_results.yml sets __slipway_returned.
- name: Check the inventory, and read the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/preflight/quick.yml"

- name: Check that the cluster is known
  ansible.builtin.assert:
    that: cluster_provider == 'existing' or cluster_provider ~ '_result' in query('ansible.builtin.varnames', '_result$')
    fail_msg: >-
      {{ lookup('slipway.platform.first_check').problems | map(attribute='message') | join('; ')
         or __slipway_returned.unknown | slipway.platform.printable
         or (slipway.missing and 'the inventory has no value for ' ~ slipway.missing | join(', ') ~ '; to see where, run: '
             ~ lookup('slipway.platform.playbook_command', 'site', check=true))
         or 'environment ' ~ slipway_environment ~ ' does not exist yet; to create it, run: ' ~ lookup('slipway.platform.playbook_command', 'site') }}
    quiet: true

- name: Check that the report can be written
  ansible.builtin.assert:
    that: __writes_reports.that
    fail_msg: "{{ __writes_reports.otherwise }}"
    quiet: true
  when: report is defined

# A mistake could lead to another cluster, so no state was read.
- name: Say that the inventory has a mistake
  ansible.builtin.debug:
    msg: the inventory has a mistake, so recorded changes and the Lease are unknown; deploy --check names it
  when: lookup('slipway.platform.first_check').problems | length > 0
