---
# ansible-playbook certificates.yml -i prod [-e renew=true | -e renew=all] [-e strict=true]
# Lists all certificates of the environment, the most urgent first. renew=true renews its own certificates that are due, renew=all renews all of its own;
# both then check that the new ones are served. With strict=true, warnings and certificates that could not be checked are failures, too.
# Exit status: 0 if no certificate is worse than a warning, 3 if one could not be checked, 2 if one is critical or expired, or if a task failed.
# Without the callback exit_status, 2 takes the place of 3.
# vars/certificates.yml sets the variables __certificates_* that this file does not. tasks/state/lease.yml sets
# __lease, and tasks/state/read_results.yml sets __slipway_returned.
- name: Read the certificates of servers
  hosts: all
  gather_facts: false
  vars:
    # The filter `default` would treat a variable that can't be evaluated as if it were not set.
    __certificates_set: &set "{{ query('ansible.builtin.varnames', '^certificates_') }}"
    __certificates_files: "{{ certificates_host_files if 'certificates_host_files' in __certificates_set else [] }}"
    __certificates_endpoints: >-
      {{ certificates_host_endpoints if 'certificates_host_endpoints' in __certificates_set
      else [] }}
  tasks:
    - name: Check that the inventory has an environment
      ansible.builtin.fail:
        msg: >-
          no host of this run has slipway_environment, and certificates.yml checks an environment of Slipway;
          for servers alone, use the play under "Check the files of many hosts" in docs/operate/certificates.md
      when:
        - slipway_environment is not defined
        - ansible_play_hosts_all | map('extract', hostvars) | select('contains', 'slipway_environment') | length == 0
      run_once: true # noqa: run-once[task]

    - name: Check the files and endpoints of each server
      slipway.platform.certificate_expiry_info:
        files: "{{ __certificates_files or omit }}"
        remote_src: "{{ true if __certificates_files else omit }}"
        endpoints: "{{ __certificates_endpoints or omit }}"
        from_host: "{{ true if __certificates_endpoints else omit }}"
        ca_file: >-
          {{ certificates_ca_file or omit
          if __certificates_endpoints and 'certificates_ca_file' in __certificates_set else omit }}
        exclude: &exclude "{{ certificates_exclude if 'certificates_exclude' in __certificates_set else omit }}"
        thresholds: &limits "{{ certificates_thresholds if 'certificates_thresholds' in __certificates_set else omit }}"
      when: __certificates_files is truthy or __certificates_endpoints is truthy
      register: __certificates_on_host
      ignore_errors: true # the host is unknown in the table

- name: Check certificates and renew them
  hosts: all
  gather_facts: false
  vars_files: [vars.yml, vars/certificates.yml]
  vars:
    __certificates_set: *set
    slipway_stage: certificates
    __if_asleep: goes on # schedules run it all night, and a renewal wakes the environment itself
    __first_check: {further_roles: [registry, ingress, postgres], on_nodes: true}
    __lists_certificates: true
    slipway_needs: []
    slipway_reads: "{{ renew is not defined }}"
    slipway_results: [registry_result, ingress_result, postgres_result]
  module_defaults:
    group/slipway.platform.aws: "{{ slipway.aws }}"
    slipway.platform.certificate_expiry_info:
      endpoints: "{{ slipway.certificate_sources.endpoints }}"
      files: "{{ slipway.certificate_sources.files }}"
      remote_src: false
      registered: {variable: __certificates_on_host, hosts: "{{ query('slipway.platform.certificate_hosts') }}"}
      kubernetes: "{{ slipway.certificate_sources.kubernetes }}"
      cluster: "{{ slipway.certificate_sources.cluster }}"
      aws: "{{ slipway.certificate_sources.aws }}"
      own: "{{ slipway.certificate_sources.own }}"
      exclude: *exclude
      thresholds: *limits
      ca_file: "{{ slipway.certificate_sources.ca_file | default(omit, true) }}"
      more_ca_files: "{{ slipway.certificate_sources.more_ca_files }}"
      textfile: "{{ __certificates_dir }}/certificates.prom"
      junit: "{{ __certificates_dir }}/certificates.xml"
      calendar: "{{ __certificates_dir }}/certificates.ics"
      report: "{{ __certificates_dir }}/certificates.json"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

    - name: Create the folder for the reports
      ansible.builtin.file:
        path: "{{ __certificates_dir }}"
        state: directory
        mode: "0755"
      when: __certificates_dir is not directory

  tasks:
    - name: Check every certificate
      slipway.platform.certificate_expiry_info:
        show: "{{ renew is not defined or __slipway_returned.asleep | default('') | length > 0 }}"
      register: __certificates_found

    # Schedules run this all night, so a sleeping environment wakes only for a certificate that needs it.
    - name: Renew the environment's own certificates
      ansible.builtin.include_tasks: tasks/operations/renew.yml
      when:
        - renew is defined
        - not __lease.asleep | default(__slipway_returned.asleep) | default('') or renew | string == 'all' or __certificates_renewal.due | length > 0

    - name: Ensure the certificates' metrics for alerts
      slipway.platform.k8s_apply:
        kubeconfig: "{{ slipway.kubeconfig }}"
        name: certificates
        namespace: "{{ observability_result.namespace }}"
        definitions: "{{ __certificates_metrics }}"
      when: (observability_result | default({})).namespace is defined and not ansible_check_mode
      changed_when: false # a report, like the files

    - name: Set the exit status for unknown certificates
      ansible.builtin.set_stats:
        data: {slipway_exit_status: 3}
      when: __certificates_found.summary.by_verdict.unknown > 0

    - name: Check that no certificate is critical
      ansible.builtin.assert:
        that: __certificates_bad | length == 0
        fail_msg: "{{ __certificates_bad | map(attribute='name') | zip(__why) | map('join', ': ') | list | slipway.platform.printable }}"
        quiet: true
      vars:
        __why: "{{ __certificates_bad | map(attribute='reasons') | map('first') }}"
