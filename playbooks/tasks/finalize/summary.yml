---
# Ends site.yml. vars/site.yml sets __answers, preflight/stage.yml sets __stages, and checks/absent_data.yml
# sets __start.
- name: Wait for the DNS records
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/await_dns.yml"
  tags: release

- name: Show the summary
  slipway.platform.summary:
    environment: "{{ slipway_environment }}"
    ca_file: "{{ ingress_result.ca_file }}"
    kubeconfig: "{{ slipway.kubeconfig }}"
    namespace: "{{ slipway_namespace }}"
    services: "{{ release_result.services }}"
    answers: "{{ __answers }}"
    own_gateway: "{{ slipway.closing.own_gateway }}"
    versions: "{{ slipway.closing.versions }}"
    stages: "{{ __stages }}"
    notes: "{{ slipway.closing.notes + __start.notes | default([]) }}"
    next_steps: "{{ slipway.closing.next_steps }}"
    path: "{{ slipway_state_dir }}/summary.json"
  tags: release

- name: Check the answers of the checkout's services
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/failing_services.yml"
  tags: release

- name: Check the first backups
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/first_backups.yml"
  tags: backup
