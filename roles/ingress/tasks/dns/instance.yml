---
# In the result, `found` names the team's instance that serves the environment; it is empty if the environment needs its
# own. `registry` describes the instance's marks: the TXT records by which external-dns knows its records.
- name: Read the instances of external-dns in the cluster
  slipway.platform.external_dns_info:
    kubeconfig: "{{ ingress_kubeconfig }}"
    environment: "{{ __ingress_dns_context.environment }}"
    owner: "{{ ingress_dns.owner | default('', true) }}"
    search: "{{ __ingress_dns_context.search }}"
    hostnames: "{{ ingress_hostnames }}"
    namespaces: "{{ ingress_route_namespaces }}"
    gateway_name: "{{ __ingress_dns_gateway.name }}"
    gateway_namespace: "{{ __ingress_dns_gateway.namespace }}"
    hosted_by: "{{ 'aws' if ingress_provider == 'aws' else ingress_dns.hosted_by | default('', true) }}"
  register: __ingress_dns_instance
