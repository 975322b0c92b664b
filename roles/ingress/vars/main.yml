---
__ingress_runs: "{{ ingress_provider == 'local' and ingress_state == 'present' }}"
__ingress_has_files: "{{ __ingress_runs and ingress_issuer == 'files' }}"
__ingress_mistakes: "{{ __ingress_checks | rejectattr('that') }}"
__ingress_checks:
  - that: "{{ not __ingress_runs or (ingress_tls_dir | length > 0 and ['host', 'auth_file', 'pull_secret_file'] is subset(ingress_registry | list)) }}"
    otherwise: >-
      ingress_provider is local: set ingress_tls_dir to the folder of the local CA, and ingress_registry to host, auth_file and pull_secret_file, as the
      role registry returns them

__ingress_labels: {app.kubernetes.io/name: gateway, app.kubernetes.io/component: ingress}
# Ports inside the pod: above 1024, since the pod does not run as root. The Gateway's listeners use the same numbers, because Traefik finds the entry
# point of a listener by its port.
__ingress_ports: {http: 8080, https: 8443, internal: 8082}
__ingress_uid: 65532
# Of the names outside of namespaces. On a shared cluster, the gateway of dev is in ingress-dev.
__ingress_suffix: "{{ ingress_namespace | regex_search('(?<=^ingress)-.+') or '' }}"

# The load balancers of EKS Auto Mode add no headers.
__ingress_may_send_hsts: "{{ not __ingress_aws_is_auto if ingress_provider == 'aws' else ingress_https_port | int == 443 }}"

__ingress_kept: "{{ __ingress_needed.hostnames | default([]) }}"
__ingress_hostnames: "{{ ingress_hostnames + __ingress_kept }}"

__ingress_cache: "{{ lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or lookup('ansible.builtin.env', 'HOME') ~ '/.cache' }}/slipway"
__ingress_gateway_api_version: "{{ lookup('ansible.builtin.file', 'gateway-api/go.mod') | regex_search('sigs.k8s.io/gateway-api (v\\S+)', '\\1') | first }}"
__ingress_crd_dir: "{{ __ingress_cache }}/go/mod/sigs.k8s.io/gateway-api@{{ __ingress_gateway_api_version }}/config/crd/standard"
__ingress_crd_files: "{{ query('ansible.builtin.fileglob', __ingress_crd_dir ~ '/*.yaml') | sort }}"

# Whether Traefik lacks options that the configuration wants (docs/design/services.md).
__ingress_old: "{{ __ingress_traefik.outdated | default(false) }}"
__ingress_images:
  - name: gateway
    repository: slipway/gateway
    packages: [ca-certificates, tzdata]
    files:
      - {src: "{{ __ingress_traefik.program }}", dest: /usr/bin/traefik, mode: "0755"}
    config:
      user: "{{ __ingress_uid }}:{{ __ingress_uid }}"
      entrypoint: [/usr/bin/traefik]
      labels:
        org.opencontainers.image.title: gateway
        org.opencontainers.image.licenses: MIT
# In check mode, an image that is still to be built has no digest.
__ingress_reference: >-
  {{ __ingress_traefik.reference | default('') or __ingress_image.images.gateway.reference | default('')
     or ingress_registry.host ~ '/slipway/gateway:unknown' }}

# Traefik's own limit on the wait for a response would end gRPC streams that begin with a silence. Without it, the plugin limits each route.
__ingress_longest: >-
  {{ 0 if ingress_routes | map(attribute='grpc', default=false) is any
     else ingress_backend_timeout and ([ingress_backend_timeout] + ingress_routes | map(attribute='seconds', default=0) | list) | max }}
__ingress_plugin:
  limits.go: "{{ lookup('ansible.builtin.file', 'limits/limits.go') }}"
  .traefik.yml: "{displayName: limits, type: middleware, import: slipway/limits, summary: Limits of routes, testData: {}}"
__ingress_static: "{{ lookup('slipway.platform.template', 'static.yml.j2') | from_yaml }}"
__ingress_dynamic: "{{ lookup('slipway.platform.template', 'dynamic.yml.j2') | from_yaml }}"
__ingress_objects: "{{ lookup('slipway.platform.template', 'objects.yml.j2') | from_yaml_all | select | list }}"
__ingress_access_objects: "{{ lookup('slipway.platform.template', 'access.yml.j2') | from_yaml_all | select | list }}"

# The modules of all issuers return the same keys. Those of local_ca and acme store their certificates in the same files.
__ingress_tls: "{{ __ingress_local if ingress_issuer == 'local_ca' else __ingress_acme if ingress_issuer == 'acme' else __ingress_given }}"
__ingress_files: "{{ ingress_certificate_files if __ingress_has_files else __ingress_stored_files }}"
__ingress_stored_files: {certificate_file: "{{ __ingress_pair }}.crt", key_file: "{{ __ingress_pair }}.key"}
__ingress_local_name: "{{ 'gateway' if ingress_issuer == 'local_ca' else 'gateway-placeholder' }}"
__ingress_placeholder_host: "gateway.{{ ingress_namespace }}.svc"
__ingress_pair: "{{ ingress_tls_dir }}/{{ 'gateway' if (ingress_tls_dir ~ '/gateway.crt') is file else __ingress_local_name }}"
# CA certificates for clients. For a public CA, those that this machine trusts.
__ingress_ca_file: "{{ __ingress_local.ca_file if ingress_issuer == 'local_ca' else __ingress_named_ca or '/etc/ssl/certs/ca-certificates.crt' }}"
__ingress_named_ca: "{{ (ingress_acme if ingress_issuer == 'acme' else __ingress_files).ca_file | default('') }}"

# Whether the gateway answers the CA's challenges.
__ingress_challenge: "{{ ingress_acme.challenge | default({}) }}"
__ingress_answers: "{{ __ingress_challenge.type | default('http-01') == 'http-01' and not (__ingress_challenge.keys() | intersect(['listen', 'webroot'])) }}"
__ingress_responder_labels: {app.kubernetes.io/name: acme-responder, app.kubernetes.io/component: ingress}
__ingress_responder_objects: "{{ lookup('slipway.platform.template', 'responder.yml.j2') | from_yaml_all | select | list }}"

# Only facts that hold after the run. Reports of the run's own steps would change the result each time.
__ingress_certificate: "{{ dict(__ingress_lasting | zip(__ingress_lasting | map('extract', __ingress_tls.certificates[0]))) }}"
__ingress_lasting: [certificate_file, dns, not_before, not_after, serial, sha256]

# -- the result: keys with one value for all providers, and keys with a value per provider

__ingress_result_of_all:
  provider: "{{ ingress_provider }}"
  gateway: {name: gateway, namespace: "{{ ingress_namespace }}"}
  namespace: "{{ ingress_namespace }}"
  hostnames: "{{ ingress_hostnames }}"
  kept: "{{ __ingress_kept }}"
  login: "{{ __ingress_login if ingress_login else {} }}"
__ingress_login:
  issuer_url: "{{ ingress_login.issuer_url }}"
  client_id: "{{ ingress_login.client_id }}"
  groups_claim: "{{ ingress_login.groups_claim | default('groups') }}"
  required_claims: "{{ ingress_login.required_claims | default({}) }}"
  extended: true
  scopes: "{{ ingress_login.scopes | default(['email', 'profile']) }}"
  ca: "{{ lookup('ansible.builtin.file', ingress_login.ca_file) if ingress_login.ca_file | default('') else '' }}"
  # In check mode, an image that is still to be built has no digest.
  image: "{{ (__ingress_login_image.images | default({})).login.reference | default('', true) or ingress_registry.host ~ '/slipway/login:unknown' }}"
__ingress_results:
  local:
    pod_labels: "{{ __ingress_labels }}"
    cidrs: []
    routes: "{{ ingress_routes }}"
    read_timeout: "{{ ingress_read_timeout }}"
    mesh: "{{ ingress_mesh }}"
    http_port: "{{ ingress_http_port }}"
    https_port: "{{ ingress_https_port }}"
    issuer: "{{ ingress_issuer }}"
    ca_file: "{{ __ingress_ca_file }}"
    certificate: "{{ __ingress_certificate }}"
    image: "{{ __ingress_reference }}"
    outdated: "{{ __ingress_old }}"
    gateway_api_version: "{{ __ingress_gateway_api_version }}"
    address: {}
    internal_address: "gateway.{{ ingress_namespace }}.svc:{{ __ingress_ports.https }}"
    metrics: [{namespace: "{{ ingress_namespace }}", service: gateway, port: "{{ __ingress_ports.internal }}"}]
    certificates:
      endpoints: "{{ lookup('slipway.platform.template', 'endpoints.yml.j2') | from_yaml }}"
  aws:
    pod_labels: {}
    cidrs: "{{ ingress_cidrs }}"
    http_port: 80
    https_port: 443
    issuer: acm
    ca_file: ""
    certificate:
      arn: "{{ __ingress_acm.arn }}"
      certificate_file: ""
      dns: "{{ __ingress_hostnames }}"
      not_before: ""
      not_after: "{{ __ingress_acm.not_after }}"
      serial: ""
      sha256: ""
    image: ""
    gateway_api_version: v1
    address: {dns_name: "{{ __ingress_balancer.dns_name }}", zone_id: "{{ __ingress_balancer.zone_id }}", arn: "{{ __ingress_balancer.arn }}"}
    certificates:
      aws: [{services: [acm]}]
      endpoints: "{{ lookup('slipway.platform.template', 'endpoints.yml.j2') | from_yaml }}"
  # The router has the certificate of the cluster, which nothing here renews.
  openshift:
    gateway: {name: default, namespace: openshift-ingress}
    namespace: openshift-ingress
    pod_labels: {}
    cidrs: []
    http_port: 80
    https_port: 443
    issuer: openshift
    ca_file: ""
    certificate: {certificate_file: "", dns: "{{ ingress_hostnames }}", not_before: "", not_after: "", serial: "", sha256: ""}
    image: ""
    gateway_api_version: ""
    address: {}
    certificates:
      endpoints: "{{ lookup('slipway.platform.template', 'endpoints.yml.j2') | from_yaml }}"
  # gateway_info finds the other keys.
  existing:
    http_port: 80
    issuer: existing
    certificate: {certificate_file: "", dns: "{{ ingress_hostnames }}", not_before: "", not_after: "", serial: "", sha256: ""}
    image: ""
    gateway_api_version: v1
    address: {}
    # A controller may accept a route well before its proxies follow it.
    routed_seconds: "{{ 20 if ingress_gateway.cidrs | default([]) else 10 }}"
    certificates:
      endpoints: "{{ lookup('slipway.platform.template', 'endpoints.yml.j2') | from_yaml }}"

# -- with a team's own gateway

__ingress_addresses: "{{ lookup('slipway.platform.template', 'addresses.yml.j2') | from_yaml }}"

# -- DNS

__ingress_dns_on: "{{ ingress_dns.provider | default('') == 'external-dns' }}"
__ingress_dns_manual: "{{ ingress_dns.provider | default('') == 'manual' }}"
__ingress_dns_defaults: {environment: "{{ ingress_namespace }}", domain: "", cluster: "", namespace: charts, search: true, earlier: {}}
__ingress_dns_context: "{{ __ingress_dns_defaults | combine(ingress_dns_context) }}"
__ingress_dns_earlier: "{{ ingress_dns_context.earlier | default({}) }}"
__ingress_dns_on_now_or_before: "{{ __ingress_dns_on or __ingress_dns_earlier | length > 0 }}"
__ingress_dns_gateway: "{{ ingress_gateway if ingress_provider == 'existing' else {'name': 'gateway', 'namespace': ingress_namespace} }}"
__ingress_dns_zone: "{{ ingress_aws if ingress_provider == 'aws' else ingress_dns }}"
__ingress_dns_zone_selector:
  zone: "{{ '' if __ingress_dns_zone.zone_id | default('') else __ingress_dns_zone.zone | default('', true) }}"
  zone_id: "{{ __ingress_dns_zone.zone_id | default('', true) }}"
__ingress_dns_in_zone: '(.*\.)?{{ __ingress_dns_zone.zone | default("") | trim(".") | lower | regex_escape }}\Z'
__ingress_dns_outside: "{{ ingress_hostnames | reject('match', __ingress_dns_in_zone) }}"
__ingress_dns_alias: {dns_name: "{{ __ingress_balancer.dns_name }}", zone_id: "{{ __ingress_balancer.zone_id }}"}
__ingress_dns_overwrite: "{{ ingress_records == 'replace' or ingress_aws.overwrite_records | default(false) }}"

# A team's instance has its own permissions.
__ingress_dns_has_role: >-
  {{ __ingress_dns_on and __ingress_dns_context.cluster | length > 0 and ingress_dns.hosted_by | default('aws', true) == 'aws'
     and not __ingress_dns_instance.found }}
__ingress_dns_role: "slipway-{{ __ingress_dns_context.environment }}-external-dns"
__ingress_dns_own_tags: {"slipway:environment": "{{ __ingress_dns_context.environment }}", "slipway:name": external-dns}
__ingress_dns_tags: "{{ ingress_tags | combine(__ingress_dns_own_tags) }}"
__ingress_dns_roles:
  - name: "{{ __ingress_dns_role }}"
    description: "Changes the DNS records of {{ __ingress_dns_context.environment }} for the cluster {{ __ingress_dns_context.cluster }}"
    trust:
      Version: "2012-10-17"
      Statement:
        - Effect: Allow
          Principal: {Service: pods.eks.amazonaws.com}
          Action: ["sts:AssumeRole", "sts:TagSession"]
          Condition: {StringEquals: {"aws:SourceAccount": "{{ __ingress_dns_account.account_id }}"}}
    managed_policies: []
    inline_policies: {records: "{{ __ingress_dns_records.policy }}"}
__ingress_dns_facts:
  found: "{{ __ingress_dns_instance.found }}"
  registry: "{{ __ingress_dns_instance.registry }}"
  zone: "{{ __ingress_dns_records.zone | default('') }}"
  zone_id: "{{ __ingress_dns_records.zone_id | default('') }}"
  role: "{{ __ingress_dns_role if __ingress_dns_has_role else '' }}"
  namespace: "{{ __ingress_dns_context.namespace }}"

# -- on AWS

__ingress_aws: "{{ __ingress_aws_defaults | combine(ingress_aws) }}"
__ingress_aws_defaults:
  controller: "{{ __ingress_aws_controller }}"
  certificates: []
  class_name: ""
  scheme: internet-facing
  ip_address_type: ipv4
  subnet_tags: {}
  source_ranges: []
  # TLS 1.2 and 1.3, with forward secrecy.
  tls_policy: ELBSecurityPolicy-TLS13-1-2-2021-06
  access_logs: {}
  deletion_protection: false
  # By default, AWS's policies only let the role of an Auto Mode cluster set its own tags. A load balancer with other tags would not be created.
  tag_balancer: "{{ ingress_tags_allowed or not __ingress_aws_is_auto }}"
__ingress_aws_class: "{{ __ingress_aws.class_name or 'slipway-alb' }}"
__ingress_aws_controller: "{{ ingress_aws.controller | default('eks.amazonaws.com/gateway-alb') }}"
__ingress_aws_is_auto: "{{ __ingress_aws_controller.startswith('eks.amazonaws.com/') }}"
__ingress_aws_api: "{{ ingress_aws.parameters_api | default('gateway.k8s.aws/v1') }}"
__ingress_aws_health: "{{ {'path': '/', 'codes': '200-499'} | combine(ingress_aws.health_check | default({})) }}"
__ingress_aws_tags: "{{ ingress_tags | combine({'slipway:name': 'gateway'}) }}"
# AWS needs minutes to create a load balancer.
__ingress_aws_timeout: "{{ [ingress_timeout, 600] | max }}"

__ingress_aws_class_objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: GatewayClass
    metadata: {name: "{{ __ingress_aws_class }}"}
    spec: {controllerName: "{{ __ingress_aws.controller }}"}
__ingress_aws_objects: "{{ lookup('slipway.platform.template', 'aws.yml.j2') | from_yaml_all | select | list }}"
__ingress_aws_records: "{{ lookup('slipway.platform.template', 'records.yml.j2') | from_yaml }}"

__ingress_has_zone: "{{ (ingress_aws.zone | default('') ~ ingress_aws.zone_id | default('')) | length > 0 }}"
__ingress_aws_checks:
  - name: zone
    that: "{{ __ingress_has_zone or __ingress_dns_manual }}"
    otherwise: "ingress_aws.zone: name the public zone of Route 53 that contains the host names, such as example.com"
  - name: host names
    that: "{{ __ingress_hostnames | length > 0 }}"
    otherwise: "ingress_hostnames: no service has a route; an ALB needs at least one host name, for its certificate"
  - name: addresses
    that: "{{ ingress_cidrs | length > 0 }}"
    otherwise: "ingress_cidrs: name the networks of the load balancer (the CIDR of the VPC); otherwise the pods accept no traffic from it"
  - name: HSTS
    that: "{{ not (__ingress_aws_is_auto and ingress_hsts_seconds > 0) }}"
    otherwise: "ingress_hsts_seconds: the load balancers of EKS Auto Mode add no headers; set it to 0 and let the services send Strict-Transport-Security"
  - name: idle time
    that: "{{ 1 <= [ingress_idle_timeout, ingress_backend_timeout] | max <= 4000 }}"
    otherwise: "ingress_idle_timeout and ingress_backend_timeout: an ALB takes 1 to 4000 seconds"
