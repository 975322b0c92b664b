---
# Every role applies the result of one step (__slipway_step) before the next step begins.
- name: Run this step of the CA rotation
  slipway.platform.local_ca:
    path: "{{ slipway_state_dir }}/tls"
    certificates: "{{ slipway.certificates }}"
    rotation: "{{ __slipway_step }}"
  register: __slipway_authority

- name: Ensure the registry, the cluster and its services
  ansible.builtin.include_tasks: "{{ __slipway_role }}"
  loop: "{{ __steps | slipway.platform.steps }}"
  loop_control: {loop_var: __slipway_role}
  vars:
    __steps:
      - registry.yml: "{{ not slipway.guest_of }}"
      - kind.yml: "{{ slipway.runs_cluster }}"
      - "{{ slipway.steps.ingress }}"
      - "{{ slipway.steps.postgres }}"
      - "{{ slipway.steps.servers }}"
      - "{{ slipway.steps.secrets }}"

- name: Release the services
  ansible.builtin.include_tasks: release.yml

- name: Save the results of the roles
  ansible.builtin.include_tasks: save_results.yml
