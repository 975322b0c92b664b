---
# absent.yml includes this file, too: with eks_state absent, the task removes the groups.
- name: Ensure the security groups in the existing network
  slipway.platform.existing_vpc:
    name: "{{ eks_name }}"
    vpc: "{{ eks_vpc }}"
    zones: "{{ eks_zones }}"
    apart_from: {eks_service_cidr: "{{ eks_service_cidr }}"}
    security_groups:
      api: {description: Kubernetes API for connected networks, port: 443, sources: "{{ eks_endpoint_private_cidrs }}"}
      efs: {description: File system for shared volumes, port: 2049, sources: vpc}
    tags: "{{ __eks_tags }}"
    state: "{{ eks_state }}"
  register: __eks_vpc
