---
argument_specs:
  main:
    short_description: Create a gateway that serves HTTPS
    description:
      - >-
        Creates a Gateway (Gateway API) for requests from outside. It terminates TLS with a certificate of the local CA, an ACME CA or AWS, redirects
        HTTP to HTTPS, and forwards requests to the services whose HTTPRoutes refer to it.
      - >-
        An HTTPRoute in one of O(ingress_route_namespaces) attaches with a C(parentRefs) item that names C(gateway) in O(ingress_namespace).
      - >-
        For V(aws), the ports are 80 and 443, the load balancer drops invalid headers, and O(ingress_drain_seconds) is its deregistration delay. The
        limits of rate, body and reading have no effect. With EKS Auto Mode, the role refuses HSTS. With O(ingress_state=absent), keep
        O(ingress_hostnames) as they were.
      - >-
        Returns C(ingress_result) with C(provider), C(gateway) (C(name) and C(namespace)), C(namespace), C(pod_labels), C(cidrs) (source networks of
        traffic that does not come from pods), C(http_port), C(https_port), C(hostnames), C(kept) (host names that stay only for a revision),
        C(issuer), C(ca_file) (the CA for clients to trust), C(login) (the login that guards services, with the image of its proxy), C(certificate)
        (dates, serial and names), C(image), C(outdated), C(address), C(gateway_api_version), and C(certificates) (those that C(certificates.yml) checks).
      - >-
        For V(local), the result also has C(internal_address) (host and port for HTTPS inside the cluster), C(routes), C(read_timeout), C(mesh) and
        C(metrics).
      - >-
        For V(aws), C(ca_file) and C(image) are empty, C(certificate) has an C(arn), and C(address) has the load balancer's C(dns_name), C(zone_id)
        and C(arn).
      - >-
        For V(existing), the result also has the keys that M(slipway.platform.gateway_info) finds. With external-dns, C(dns) has the team's instance
        (C(found)), the C(registry) with the owner of the records, the zone, and the IAM C(role).
    options:
      ingress_provider: &provider
        type: str
        description: >-
          Type of gateway. V(local) is Traefik in the cluster; V(aws) is an Application Load Balancer, created by EKS Auto Mode or the AWS Load Balancer
          Controller; V(openshift) is the router that every OpenShift cluster has, and V(existing) is your own Gateway, in C(ingress_gateway).
          For these two, the role creates nothing.
        choices: [local, aws, openshift, existing]
        default: local
      ingress_state: &state
        type: str
        description: >-
          Whether the gateway should exist. For V(aws), V(absent) removes the DNS records first, then the gateway with its load balancer, then the
          certificate. Records that now point elsewhere are kept. A V(local) gateway is removed with its namespace. An V(existing) one stays.
        choices: [present, absent]
        default: present
      ingress_balancers:
        type: list
        elements: str
        description: DNS names of load balancers whose records O(ingress_state=absent) removes, in addition to those that the cluster reports.
        default: []
      ingress_gateway:
        type: dict
        description: Gateway to attach the routes to, for V(existing). The keys are those of the option C(gateway) of the module gateway_info.
        default: {}
        version_added: 0.1.0
      ingress_addresses:
        type: list
        elements: dict
        description: >-
          Routes that an V(existing) gateway must be able to serve, each with C(namespace), C(host) and C(path). Defaults to each of O(ingress_hostnames) in
          each of O(ingress_route_namespaces).
        default: []
        version_added: 0.1.0
      ingress_kubeconfig:
        type: path
        required: true
        description: Kubeconfig of the cluster. Leave it empty with O(ingress_state=absent) if the cluster no longer exists or can't be reached.
      ingress_hostnames:
        type: list
        elements: str
        required: true
        description: Host names in the certificate. Other names are refused in the TLS handshake.
      ingress_tls_dir:
        type: path
        description: Folder of the local CA (module local_ca), shared with everything else that needs its certificates. Required for V(local).
        default: ""
      ingress_registry:
        type: dict
        description: Registry to push the gateway's image to and pull it from; the result of the role registry has these keys. Required for V(local).
        default: {}
        options:
          host:
            type: str
            description: Host and port, as in image references.
          ca_file:
            type: path
            description: Certificate of the CA that signed the registry's certificate.
          auth_file:
            type: path
            description: Docker configuration file with the credentials for pushing.
          aws_profile:
            type: str
            description: AWS profile for getting push credentials from Amazon ECR. If empty, boto3 finds the credentials as usual.
          pull_secret_file:
            type: path
            description: Docker configuration file with the credentials that the nodes use for pulling.
      ingress_route_namespaces:
        type: list
        elements: str
        description: >-
          Namespaces whose HTTPRoutes may attach to the gateway. The gateway can read Services, EndpointSlices and Secrets in these namespaces only. Missing
          namespaces are created without further settings.
        default: []
      ingress_keep_hostnames:
        type: bool
        description: >-
          Whether the gateway goes on serving a host name that left O(ingress_hostnames), while the running or the previous revision of a release has a route
          for it. Set it to V(false) if no certificate can be issued for that name any more.
        default: true
      ingress_records:
        type: str
        choices: [add, keep, replace]
        description: >-
          For V(aws), whether to add the DNS records of the host names, to keep all records as they are, or to also replace those that lead elsewhere.
          A rebuild sets it, so that the records move last.
        default: add
      ingress_dns:
        type: dict
        version_added: 0.1.0
        description: Who manages the DNS records of the host names. For V(external-dns), the playbooks install its chart, unless the team's instance fits.
        default: {}
        options:
          provider:
            type: str
            choices: [slipway, external-dns, manual]
            description: >-
              With V(slipway), the default, only the load balancer on AWS gets records. With V(manual), the run prints
              the records, and you create them.
          zone:
            type: str
            description: DNS zone that contains the host names. Required, except for V(aws), where O(ingress_aws) names the zone.
          zone_id:
            type: str
            description: Id of the zone, if several zones have the same name, or for a private zone of Route 53. Not for V(aws).
          hosted_by:
            type: str
            description: Service that has the zone, as external-dns names its providers, such as V(cloudflare). Defaults to V(aws).
          targets:
            type: list
            elements: str
            description: Public IP addresses of the gateway, or the host name of the load balancer in front of it. Required for V(local).
          owner:
            type: str
            description: >-
              Name that marks the environment's records. No other instance of external-dns in the zone may have it. Defaults to a name that contains the
              environment and an id of the cluster, so set it if another cluster is to take over the records.
      ingress_dns_context:
        type: dict
        version_added: 0.1.0
        description: Facts about the environment, for O(ingress_dns).
        default: {}
        options:
          environment:
            type: str
            description: Name of the environment. Defaults to O(ingress_namespace).
          domain:
            type: str
            description: Domain in which the IAM role of external-dns may change every name.
          cluster:
            type: str
            description: Name of the EKS cluster. With it, external-dns gets an IAM role through Pod Identity.
          namespace:
            type: str
            description: Namespace of the service account C(external-dns). Defaults to C(charts).
          search:
            type: bool
            description: Whether to use an instance of the team that publishes the routes. Defaults to V(true).
          earlier:
            type: dict
            description: The key C(dns) of the role's last result. The role undoes what that instance no longer needs.
      ingress_namespace:
        type: str
        description: Namespace of the gateway. Environments that share a cluster each need their own.
        default: ingress
      ingress_http_port:
        type: int
        description: Port on which users reach HTTP. Its requests are only redirected.
        default: 8080
      ingress_https_port:
        type: int
        description: Port on which users reach HTTPS. Redirects point to it.
        default: 8443
      ingress_http_node_port:
        type: int
        description: Port on every node for HTTP.
        default: 30080
      ingress_https_node_port:
        type: int
        description: Port on every node for HTTPS.
        default: 30443
      ingress_replicas:
        type: int
        description: Number of gateway pods.
        default: 2
      ingress_topology_key:
        type: str
        description: Node label by whose values the pods are spread, as far as the nodes have it. They are always spread over the nodes.
        default: topology.kubernetes.io/zone
      ingress_gateway_api:
        type: bool
        description: Whether to install the definitions of the Gateway API, for V(local). Write V(false) if the cluster has them, as from another environment.
        default: true
        version_added: 0.1.0
      ingress_scrape_namespaces:
        type: list
        elements: str
        description: Namespaces whose pods may read the gateway's metrics, for V(local).
        default: [observability]
      ingress_passthrough:
        type: list
        elements: dict
        description: Further gateways of this role in the same cluster, for V(local). Each gets the TLS connections for the host names below its domain.
        default: []
        version_added: 0.1.0
        options:
          domain:
            type: str
            required: true
            description: The domain, such as V(stage.localhost).
          namespace:
            type: str
            required: true
            description: The namespace of that gateway.
      ingress_mesh:
        type: bool
        description: Whether the gateway's pods are in Istio's ambient mesh, for V(local). Users still reach them without a certificate of the mesh.
        default: false
        version_added: 0.1.0
      ingress_login:
        description: >-
          The company's login (OpenID Connect) for services that ask for one. The role builds the image of the proxy that guards them.
        type: dict
        default: {}
        options:
          issuer_url:
            description: Issuer in the tokens (C(iss)).
            type: str
          client_id:
            description: Client for services. Its secret is delivered to them by the role C(secrets).
            type: str
          groups_claim:
            description: Claim that contains the groups. Defaults to C(groups).
            type: str
          required_claims:
            description: Claims that a token must contain, with their values.
            type: dict
            version_added: 0.1.0
          scopes:
            description: Scopes to ask for, besides C(openid). Defaults to C(email) and C(profile).
            type: list
            elements: str
          ca_file:
            description: File with the CA of the provider's certificate in PEM, if it is not a public one.
            type: path
      ingress_otlp_url:
        type: str
        description: URL for the gateway's spans (OTLP over HTTP), for V(local). If empty, it traces no requests.
        default: ""
      ingress_trace_ratio:
        type: float
        description: Share of the requests that are traced, from V(0) to V(1). The gateway decides it for all services behind it.
        default: 1
      ingress_issuer:
        type: str
        description: >-
          Issuer of the certificate. V(local_ca) uses the CA in O(ingress_tls_dir), V(acme) an ACME CA such as Let's Encrypt, configured in
          O(ingress_acme). With V(files), you renew the certificate in O(ingress_certificate_files) yourself.
        choices: [local_ca, acme, files]
        default: local_ca
      ingress_certificate_files:
        type: dict
        description: Your own certificate, for O(ingress_issuer=files). Each run of the role installs what the files contain.
        default: {}
        version_added: 0.1.0
        options:
          certificate_file:
            type: path
            description: The certificate and then its chain, in PEM. It must be valid for all host names.
          key_file:
            type: path
            description: Its key, in PEM and without a password. Only you may be able to read it.
          ca_file:
            type: path
            description: The CA that checks from this machine trust. Defaults to the public ones.
      ingress_acme:
        type: dict
        description: >-
          CA that issues the certificate with O(ingress_issuer=acme), and how it verifies that you control the host names. The options are those of the module
          acme_certificate.
        default: {}
        options:
          directory:
            type: str
            description: V(letsencrypt), V(letsencrypt-staging), or the URL of an ACME directory.
          terms_agreed:
            type: bool
            description: Whether you agree to the CA's terms of service.
          contact:
            type: list
            elements: str
            description: Email addresses at which the CA may contact you.
          account_key_file:
            type: path
            description: Key of an existing account. If omitted, a new key is created in O(ingress_tls_dir).
          external_account:
            type: dict
            description: External account binding, for a CA that only accepts accounts of known customers.
            options:
              kid:
                type: str
                required: true
                description: Identifier of the key.
              hmac_key_file:
                type: path
                required: true
                description: File with the key.
          challenge:
            type: dict
            description: >-
              Challenge settings, as in the module acme_certificate. If omitted, the CA sends HTTP requests to port 80 of each host name, which the gateway
              answers during an order.
          ca_file:
            type: path
            description: >-
              Certificate authorities (PEM) to trust for the directory and the certificates of a private CA. Defaults to the CAs that the system
              trusts.
          profile:
            type: str
            description: Certificate profile of the CA, such as V(shortlived).
          timeout:
            type: int
            description: Time limit for the order, in seconds.
      ingress_aws:
        type: dict
        description: >-
          Load balancer on AWS, with its certificate and DNS names, for V(aws). Region and profile are taken from C(group/slipway.platform.aws) in
          C(module_defaults).
        default: {}
        options:
          zone:
            type: str
            description: Public Route 53 zone of the host names. Required unless O(ingress_aws.zone_id) is set, or DNS is V(manual).
          certificates:
            type: list
            elements: str
            description: ARNs of your own certificates in ACM, the default one first. If omitted, ACM issues one.
            version_added: 0.1.0
          zone_id:
            type: str
            description: Id of the zone, if several have its name. Hosts are then checked only once the cluster exists.
          rules_quota:
            type: int
            description: The account's quota of rules for each load balancer, if AWS has raised it above 100.
          overwrite_records:
            type: bool
            description: Whether to change existing records of the host names that point elsewhere. Otherwise they cause an error that shows their content.
          scheme:
            type: str
            description: Whether the load balancer is reachable from the internet or only from the VPC.
            choices: [internet-facing, internal]
          ip_address_type:
            type: str
            description: Types of IP addresses of the load balancer.
            choices: [ipv4, dualstack, dualstack-without-public-ipv4]
          subnet_tags:
            type: dict
            description: >-
              Tags of the load balancer's subnets, each with a list of values, such as C({network: [edge]}). If omitted, the subnets are found by
              C(kubernetes.io/role/elb) or, for V(internal), C(kubernetes.io/role/internal-elb).
          source_ranges:
            type: list
            elements: str
            description: Networks that clients may connect from. If omitted, all networks are allowed.
          tls_policy:
            type: str
            description: Security policy of Elastic Load Balancing, which defines the allowed TLS versions and ciphers.
          access_logs:
            type: dict
            description: Destination of access logs. The bucket policy must allow Elastic Load Balancing to write. If omitted, no logs are written.
            options:
              bucket:
                type: str
                required: true
                description: Name of the S3 bucket.
              prefix:
                type: str
                description: Folder in the bucket.
          tag_balancer:
            type: bool
            description: >-
              Whether to set O(ingress_tags) on the load balancer as well. Defaults to O(ingress_tags_allowed) with EKS Auto Mode, and to true otherwise.
          deletion_protection:
            type: bool
            description: Whether AWS refuses to delete the load balancer. It then remains after the Gateway is deleted.
          health_check:
            type: dict
            description: Health check that the load balancer sends to each pod, for all services.
            options:
              path:
                type: str
                description: Path to request. Defaults to V(/).
              codes:
                type: str
                description: Status codes of a healthy pod. Defaults to V(200-499), since Kubernetes decides whether a pod is ready.
          controller:
            type: str
            description: >-
              Controller that creates the load balancer. Defaults to V(eks.amazonaws.com/gateway-alb); use V(gateway.k8s.aws/alb) for the AWS Load Balancer
              Controller.
          class_name:
            type: str
            description: Name of an existing GatewayClass. If omitted, the role creates one for O(ingress_aws.controller).
          parameters_api:
            type: str
            description: API group and version of LoadBalancerConfiguration in the cluster. Defaults to V(gateway.k8s.aws/v1).
      ingress_cidrs:
        type: list
        elements: str
        description: Networks of the load balancer, such as that of the VPC. Required for V(aws). Pods with a route accept traffic from them.
        default: []
      ingress_subnets:
        type: list
        elements: str
        description: Ids of the subnets of the load balancer. If empty, its controller finds them by their tags.
        default: []
        version_added: 0.1.0
      ingress_tags:
        type: dict
        description: Tags of the certificate and, with O(ingress_aws.tag_balancer), of the load balancer, for V(aws).
        default: {}
      ingress_tags_allowed:
        type: bool
        description: >-
          Whether the IAM role of the EKS Auto Mode cluster allows its controllers to set your own tags, as the role C(eks) configures it. The AWS policies
          alone do not allow it, and a load balancer with such tags is then never created.
        default: false
      ingress_certificate_days:
        type: float
        description: >-
          Lifetime of a certificate of the local CA in days. Fractions are allowed, for example in tests of the renewal. The certificate is renewed when a
          third of its lifetime is left.
        default: 90
      ingress_certificate_renew:
        description: V(due) renews the certificate when a third of its lifetime is left, V(all) renews it now.
        type: str
        choices: [due, all]
        default: due
      ingress_rate_average:
        type: int
        description: Average number of requests per second that a source address may send to a gateway pod; 0 means no limit.
        default: 1000
      ingress_rate_burst:
        type: int
        description: Number of requests that a source address may send at once above the average.
        default: 2000
      ingress_body_limit:
        type: int
        description: Maximum size of a request body in bytes; 0 means no limit.
        default: 10485760
      ingress_routes:
        type: list
        elements: dict
        description: Limits of single routes, as M(slipway.platform.score_info) returns them. The longest matching path applies. Only Traefik honours them.
        default: []
        version_added: 0.1.0
        options:
          host:
            type: str
            description: Host name of the route.
            required: true
          path:
            type: str
            description: Path prefix of the route.
            required: true
          seconds:
            type: int
            description: Replaces O(ingress_backend_timeout), unless it is 0.
          bytes:
            type: int
            description: Replaces O(ingress_body_limit), unless it is 0.
          grpc:
            type: bool
            description: Whether the route carries gRPC. Its calls have no limit of size, and O(ingress_routes[].seconds) limits a whole call, unless it is 0.
      ingress_read_timeout:
        type: int
        description: Seconds within which a complete request, including its body, must arrive.
        default: 30
      ingress_idle_timeout:
        type: int
        description: Seconds after which an idle client connection is closed.
        default: 60
      ingress_backend_timeout:
        type: int
        description: Seconds within which a service must start to respond; otherwise the client gets 504.
        default: 30
      ingress_drain_seconds:
        type: int
        description: Seconds for which a stopping gateway pod continues to accept requests, so that all clients can switch to another pod first.
        default: 15
      ingress_hsts_seconds:
        type: raw # a whole number; its default is a template
        description: >-
          Lifetime of Strict-Transport-Security in seconds; 0 omits the header. The default is a year on port 443. It is 0 on other ports, and with EKS Auto
          Mode, whose load balancers add no headers.
        default: "{{ 31536000 if __ingress_may_send_hsts else 0 }}"
      ingress_program: &program
        type: path
        description: >-
          Path of your own Traefik, version 3.7.13 or later, to build the gateway's image from. The default is used only if upstream's image can't be read.
        default: "{{ ansible_playbook_python | dirname }}/traefik"
      ingress_image: &image
        type: str
        description: >-
          Your own image of Traefik 3.7.13 or later, by digest, which the nodes pull. If empty, the role copies upstream's image into the registry.
        default: ""
      ingress_running: &running
        type: dict
        description: >-
          The role's last result. If no current Traefik is available, the gateway then keeps that image, and the run goes on.
          The playbooks set it for a renewal of certificates.
        default: {}
      ingress_embedded: &embedded
        type: bool
        description: >-
          Whether the cluster is Slipway's embedded one, which listens on loopback only. If upstream's image can't be read, only that cluster falls back to
          conda-forge's outdated Traefik. The playbooks set it for C(cluster_provider=kind).
        default: false
        version_added: 0.2.0
      ingress_image_generation: &image_generation
        type: str
        description: Change this value to rebuild the image from the latest packages.
        default: "1"
      ingress_timeout:
        type: int
        description: Time limit for the gateway to become ready, in seconds. With V(aws) it is at least 600, since creating a load balancer takes minutes.
        default: 180
  prefetch:
    short_description: Start building the gateway image in the background
    description:
      - Starts the build and returns at once. When the role itself runs later, it waits for the same build.
    options:
      ingress_provider: *provider
      ingress_state: *state
      ingress_program: *program
      ingress_image: *image
      ingress_running: *running
      ingress_embedded: *embedded
      ingress_image_generation: *image_generation
