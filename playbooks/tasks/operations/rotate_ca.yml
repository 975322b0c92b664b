---
# Every role applies the result of one step (__step) before the next step begins.
- name: Run this step of the CA rotation
  slipway.platform.local_ca:
    path: "{{ slipway_state_dir }}/tls"
    certificates: "{{ slipway.certificates }}"
    rotation: "{{ __step }}"
  register: __rotated_ca

- name: Ensure the registry
  ansible.builtin.include_tasks: "{{ __tasks }}/registry.yml"
  when: not slipway.guest_of

- name: Ensure the kind cluster
  ansible.builtin.include_tasks: "{{ __tasks }}/kind.yml"
  when: slipway.runs_cluster

- name: Ensure the gateway
  ansible.builtin.import_tasks: "{{ __tasks }}/ingress.yml"

- name: Ensure the PostgreSQL databases
  ansible.builtin.import_tasks: "{{ __tasks }}/postgres.yml"

- name: Ensure the other servers
  ansible.builtin.include_tasks: "{{ __tasks }}/{{ __server_type }}.yml"
  loop: "{{ slipway.servers }}"
  loop_control: {loop_var: __server_type}

- name: Ensure the secrets
  ansible.builtin.import_tasks: "{{ __tasks }}/secrets.yml"

- name: Release the services
  ansible.builtin.include_tasks: "{{ __tasks }}/release.yml"

- name: Save the results of the roles
  ansible.builtin.include_tasks: "{{ __tasks }}/finalize/save_results.yml"
