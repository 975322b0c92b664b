---
# __observability_on is true unless the profile is off. observability_earlier is the result of the role's last run.
- name: Stop if the gateway does not serve the host name of the monitoring UI
  ansible.builtin.fail:
    msg: the gateway has no certificate for {{ observability_hostname }} yet; run both roles once, with `site.yml --tags ingress,observability`
  when:
    - __observability_on and observability_provider == 'local'
    - observability_gateway | length > 0 and observability_hostname not in observability_gateway.hostnames

- name: Ensure the monitoring in the cluster
  ansible.builtin.include_tasks: present.yml
  when: __observability_on and observability_provider == 'local'

- name: Ensure the monitoring by a team's stack
  ansible.builtin.include_tasks: existing.yml
  when: __observability_on and observability_provider == 'existing'

- name: Ensure the monitoring by CloudWatch
  ansible.builtin.include_tasks: aws/present.yml
  when: __observability_on and observability_provider == 'aws'

- name: Remove the monitoring from the cluster
  ansible.builtin.include_tasks: absent.yml
  when: not __observability_on and observability_provider != 'aws'

- name: Remove the monitoring from CloudWatch
  ansible.builtin.include_tasks: aws/absent.yml
  when: not __observability_on and observability_provider == 'aws'

# Remove the parts of earlier settings last, so that the environment is never without alerts. The claims stay.
# Without definitions the set is empty, so the module deletes its objects.
- name: Remove the programs that an earlier provider or namespace left
  slipway.platform.k8s_apply:
    kubeconfig: "{{ observability_kubeconfig }}"
    name: observability
    namespace: "{{ observability_earlier.namespace }}"
  vars: {__slipway_deletes: true}
  when:
    - observability_earlier.namespace is defined
    - observability_provider == 'aws' or observability_earlier.namespace != observability_namespace

- name: Remove the parts that an earlier provider left in CloudWatch
  ansible.builtin.include_tasks: aws/absent.yml
  when:
    - observability_earlier.alarms is defined and observability_cluster.name is defined
    - observability_provider != 'aws'

- name: Return the role's result
  ansible.builtin.set_fact:
    observability_result: "{{ __observability_result_of[observability_provider] if __observability_on else {'profile': 'off'} }}"
