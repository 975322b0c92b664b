---
# __ingress_dns_instance.found names the team's external-dns; it is empty if the environment has its own.
# __ingress_dns_outside has the host names that are not in the DNS zone.
- name: Check that the zone has all host names
  ansible.builtin.assert:
    that: __ingress_dns_outside | length == 0
    fail_msg: "{{ __ingress_dns_outside | join(', ') }}: not in the zone {{ __ingress_dns_zone.zone | default('') }}; correct the name, or ingress_dns.zone"
    quiet: true
  when: ingress_provider != 'aws' and not __ingress_dns_instance.found

- name: Show the instances of external-dns that do not serve the environment
  ansible.builtin.debug:
    msg: "{{ __ingress_dns_instance.unfit | items | map('join', ' is not used: ') | map('slipway.platform.printable') }}"
  when: __ingress_dns_instance.unfit | length > 0
  vars: {__slipway_heading: The instances of external-dns that do not serve the environment}

- name: Show the host name that gets no record
  ansible.builtin.debug:
    msg: "On your gateway, external-dns reads only the routes in {{ ingress_route_namespaces | first }}: create the record for the monitoring UI yourself"
  when: ingress_provider == 'existing' and ingress_route_namespaces | length > 1 and not __ingress_dns_instance.found

- name: Show how a rebuilt cluster gets the records
  ansible.builtin.debug:
    msg: "The records belong to the lost cluster and won't move: set ingress_dns.owner to the owner in their TXT records (docs/environments/https.md)"
  when: ingress_provider != 'aws' and ingress_records == 'keep' and not (ingress_dns.owner | default('') or __ingress_dns_instance.found)

# Traefik reports 127.0.0.1 as its address. The annotation outlives the option, or a running external-dns would publish that.
- name: Ensure the public address of the gateway
  kubernetes.core.k8s:
    kubeconfig: "{{ ingress_kubeconfig }}"
    state: patched
    api_version: gateway.networking.k8s.io/v1
    kind: Gateway
    name: gateway
    namespace: "{{ ingress_namespace }}"
    merge_type: [merge]
    definition:
      metadata:
        annotations:
          external-dns.alpha.kubernetes.io/target: "{{ ingress_dns.targets | join(',') }}"
          external-dns.kubernetes.io/target: "{{ ingress_dns.targets | join(',') }}" # for later versions
  when: ingress_provider == 'local' and (not ansible_check_mode or ingress_kubeconfig is file)

- name: Ensure that external-dns owns the records
  slipway.platform.external_dns_records:
    zone: "{{ __ingress_dns_zone_selector.zone }}"
    zone_id: "{{ __ingress_dns_zone_selector.zone_id }}"
    registry: "{{ __ingress_dns_instance.registry }}"
    exclusive: "{{ not __ingress_dns_instance.found }}"
    names: "{{ __ingress_hostnames }}"
    domain: "{{ __ingress_dns_context.domain }}"
    alias: "{{ __ingress_dns_alias if ingress_provider == 'aws' and ingress_records != 'keep' else omit }}"
    overwrite: "{{ __ingress_dns_overwrite }}"
  register: __ingress_dns_records
  when: ingress_provider == 'aws' or __ingress_dns_has_role

- name: Ensure the permissions of external-dns
  when: __ingress_dns_has_role
  block:
    - name: Read the AWS account
      slipway.platform.aws_account_info:
      register: __ingress_dns_account

    - name: Ensure the IAM role that changes the environment's records
      slipway.platform.iam_role:
        roles: "{{ __ingress_dns_roles }}"
        tags: "{{ __ingress_dns_tags }}"
        only_own: true
      register: __ingress_dns_iam

    - name: Assign the IAM role to external-dns
      slipway.platform.eks_pod_identity_association:
        cluster: "{{ __ingress_dns_context.cluster }}"
        associations:
          - namespace: "{{ __ingress_dns_context.namespace }}"
            service_account: external-dns
            role_arn: "{{ __ingress_dns_iam.roles[__ingress_dns_role].arn }}"
        tags: "{{ __ingress_dns_tags }}"
        purge: true
        purge_only: "{{ __ingress_dns_own_tags }}"
        only_own: true
