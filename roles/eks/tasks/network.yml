---
- name: Ensure the network
  slipway.platform.vpc:
    name: "{{ eks_name }}"
    environment: "{{ eks_environment }}"
    cidr: "{{ eks_cidr }}"
    apart_from: {eks_service_cidr: "{{ eks_service_cidr }}"}
    peers: "{{ eks_peers }}"
    zones: "{{ eks_zones }}"
    public: {tags: {kubernetes.io/role/elb: "1"}}
    private: {tags: {kubernetes.io/role/internal-elb: "1"}}
    isolated: "{{ __eks_isolated }}"
    nat: "{{ eks_nat }}"
    interface_endpoints: "{{ eks_interface_endpoints }}"
    security_groups: "{{ [__eks_api_group] + ([__eks_shared_group] if eks_shared_storage else []) }}"
    tags: "{{ __eks_tags }}"
  register: __eks_vpc
