---
# ansible-playbook playbooks/scan.yml -i prod [-e services_only=true] [-e image=REFERENCE,...] [-e strict=true] [-e signer=ada -e key=~/keys/ada.key]
# Scans the images that run, or the given ones, for known vulnerabilities, and signs each result at its digest. It changes nothing in the cluster.
# Exit status: 0 whatever it finds. With strict=true, 2 if the image of a service has a known exploited flaw, or its result is UNKNOWN.
# tasks/checks/score_of_checkout.yml sets __slipway_score.
- name: Scan the images of the environment
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: scan
    __signs: environment
    slipway_reads: true
  tasks:
    - name: Check the inventory and the report, and read the results of the roles
      ansible.builtin.import_tasks: tasks/preflight/report.yml

    - name: Read the services
      ansible.builtin.import_tasks: tasks/checks/score_of_checkout.yml

    - name: Scan the images, and sign the results
      slipway.platform.image_scan:
        kubeconfig: "{{ omit if image is defined else slipway.kubeconfig }}"
        namespaces: "{{ [slipway_namespace] if services_only | default(false) | bool else slipway.scanned }}"
        services_namespace: "{{ slipway_namespace }}"
        images: "{{ (image | default('')).split(',') | map('trim') | select | list }}"
        database: "{{ slipway_scan_database | default('', true) }}"
        sample: "{{ slipway_scan_sample | default(false) }}"
        builds: "{{ __slipway_score.builds }}"
        project_dir: "{{ slipway_project_dir }}"
        signer: "{{ __signer or omit }}"
        registries: ["{{ slipway.registry_access.host }}", "{{ promotion_to | default('') }}"]
        path: "{{ slipway_state_dir }}/reports"
        ca_file: "{{ __promotion.ca_file | default(omit, true) }}"
        auth_file: "{{ __promotion.auth_file | default(omit, true) }}"
        aws_profile: "{{ slipway.aws.profile }}"
      register: __scan

    - name: Check that no service is exploitable or unknown
      ansible.builtin.assert:
        that: __unknown | length == 0 and __exploited | length == 0
        fail_msg: "in the services' images, {{ __exploited | length }} findings are known exploited, and {{ __unknown | length }} results are unknown"
        quiet: true
      vars:
        __unknown: "{{ __scan.images | selectattr('service') | selectattr('verdict', 'eq', 'unknown') }}"
        __exploited: "{{ __scan.images | selectattr('service') | map(attribute='findings') | flatten | selectattr('exploited') }}"
      when: strict | default(false) | bool
