---
# For a version whose settings or resources differ from those of the last provisioning.
- name: Estimate the monthly cost on AWS
  ansible.builtin.include_tasks: "{{ __tasks }}/checks/estimate.yml"
  when: slipway.on_aws

- name: Ensure the certificates of the local services
  ansible.builtin.import_tasks: "{{ __tasks }}/local_ca.yml"

- name: Ensure the registry
  ansible.builtin.include_tasks: "{{ __tasks }}/registry.yml"
  when: not slipway.guest_of

- name: Ensure the cluster and its services
  ansible.builtin.import_tasks: "{{ __tasks }}/promote/roles.yml"

# A new environment could not keep it before. From here on, a later run would not make the same plan again.
- name: Keep the plan in the environment
  slipway.platform.promotion_waiting:
    keep: "{{ __promotion.plan_file }}"

- name: Save the results of the roles
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"
  vars:
    slipway_results:
      [registry_result, kind_result, eks_result, ingress_result, postgres_result, secrets_result, observability_result,
       charts_result, backup_result]

- name: Record the applied settings
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/record_settings.yml"
