---
argument_specs:
  main:
    short_description: Create the embedded Kubernetes cluster on one machine
    description:
      - >-
        Creates a cluster with kubeadm whose nodes are podman containers on this machine. Needs root, podman and mmdebstrap.
      - >-
        O(kind_directory) holds C(certs.d), C(audit), C(volumes), and C(record.json) with the settings that the cluster was created with. The role
        removes files in C(certs.d) that do not come from O(kind_registries). With O(kind_state=absent), set O(kind_kubectl) too, so that the link is
        removed.
      - >-
        With O(kind_oidc), the kubeconfig for people is beside O(kind_kubeconfig), with the ending C(.login). The API server caches the answers of
        O(kind_token_webhook) for 5 seconds.
      - >-
        Returns C(kind_result) with C(provider), C(name) (also of the podman network), C(kubeconfig), C(endpoint), C(nodes) (each with C(name),
        C(role) and C(zone)), C(zones), C(kubernetes_version), C(node_image) (V(build), V(packages) or V(pulled)), C(note) (the limits of that image),
        C(network_policy) (V(enforced), V(not enforced) or V(unknown)), C(storage_class), C(shared_storage_class) (for volumes that pods on several
        nodes write to), C(volumes_dir), and C(certificates) (those that C(certificates.yml) checks).
    author: Slipway maintainers
    options:
      kind_name:
        description: Name of the cluster and of its podman network, and prefix of its container names.
        type: str
        required: true
      kind_directory:
        description: Folder for the files that the nodes mount (registry trust, audit policy, volumes) and for the record of the cluster.
        type: path
        required: true
      kind_kubeconfig:
        description: Path to write the administrator's kubeconfig to.
        type: path
        required: true
      kind_state:
        description: Whether the cluster should exist. C(absent) removes its nodes, volumes, network and files; caches are kept.
        type: str
        choices: [present, absent]
        default: present
      kind_kubectl:
        description: Path of a symbolic link to kubectl. If empty, no link is created.
        type: str
        default: ""
      kind_node_image: &node_image
        description: >-
          Node image. C(build) compiles the newest Kubernetes. C(packages) takes an older one from conda-forge, and its cluster can't be upgraded.
          C(quickest) takes the first that can be had: a compiled one from the cache, upstream's, C(packages), C(build). If empty, a new cluster gets
          upstream's or C(build). You can also name an image of your own, by digest. With C(quickest) or empty, a cluster keeps its kind of image.
        type: str
        default: ""
      kind_kubernetes_version: &kubernetes_version
        description: >-
          Kubernetes version. A new compiled cluster always gets the default. An existing one is upgraded to it, unless this names the version that it has.
        type: str
        default: v1.36.8
      kind_debian_suite: &debian_suite
        description: Debian release of the nodes.
        type: str
        default: bookworm
      kind_snapshots: &snapshots
        description: >-
          Whether to compile and install the controllers for snapshots of volumes, which takes some minutes. A compiled Kubernetes always has them.
          C(false) removes nothing.
        type: bool
        default: false
      kind_nodes:
        description: Nodes of the cluster. The first is the control plane.
        type: list
        elements: dict
        default:
          - role: control-plane
          - role: worker
            zone: local-a
          - role: worker
            zone: local-b
        options:
          role:
            description: Role of the node.
            type: str
            required: true
            choices: [control-plane, worker]
          zone:
            description: Zone of the node.
            type: str
          labels:
            description: Additional node labels.
            type: dict
      kind_api_port:
        description: Port on 127.0.0.1 for the Kubernetes API.
        type: int
        default: 16443
      kind_ports:
        description: Ports on 127.0.0.1 to forward to nodePorts, for the ingress.
        type: list
        elements: dict
        default: []
        options:
          host:
            description: Port on 127.0.0.1.
            type: int
            required: true
          node:
            description: The nodePort to forward to.
            type: int
            required: true
      kind_pod_subnet:
        description: Address range for pods.
        type: str
        default: 10.244.0.0/16
      kind_service_subnet:
        description: Address range for Services.
        type: str
        default: 10.96.0.0/16
      kind_registries:
        description: Registries that the nodes trust. Changes take effect at the next pull.
        type: list
        elements: dict
        default: []
        options:
          host:
            description: Registry host as it appears in image references.
            type: str
            required: true
          endpoint:
            description: URL at which the nodes reach the registry.
            type: str
            required: true
          ca_file:
            description: PEM file with the certificate authority that signed the registry's certificate.
            type: path
      kind_token_webhook:
        description: >-
          File in kubeconfig format that configures the webhook to which the API server sends tokens that the cluster did not issue. If empty, there is none.
        type: path
        default: ""
      kind_oidc:
        description: >-
          OpenID Connect provider of the company login, through which people can use the cluster. If empty, nobody can.
        type: dict
        default: {}
        options:
          issuer_url:
            description: Issuer in the tokens (C(iss)).
            type: str
          client_id:
            description: Audience in the tokens (C(aud)).
            type: str
          username_claim:
            description: Claim that contains the user name. Defaults to C(sub).
            type: str
          groups_claim:
            description: Claim that contains the groups. Defaults to C(groups).
            type: str
          prefix:
            description: Prefix for the names of users and groups. Defaults to C(sso:).
            type: str
          required_claims:
            description: Claims that a token must contain, with their values.
            type: dict
          scopes:
            description: Scopes to ask for, besides C(openid). Defaults to C(email) and C(profile).
            type: list
            elements: str
          ca_file:
            description: File with the CA of the provider's certificate in PEM, if it is not a public one.
            type: path
          access:
            description: Access rights of the provider's groups.
            type: list
            elements: dict
            options:
              group:
                description: Name of the group, as in the token.
                type: str
                required: true
              role:
                description: >-
                  C(admin) may do everything, C(developer) may read and change objects in C(namespaces), C(reader) may
                  read everything except Secrets, C(approver) may read waiting plans and workloads.
                type: str
                required: true
                choices: [admin, approver, developer, reader]
              namespaces:
                description: Namespaces in which a C(developer) may change objects.
                type: list
                elements: str
      kind_network_policy:
        description: >-
          C(enforced), or C(observed), which lets every connection pass and lists those that network policies would refuse. If empty, policies
          are enforced. Upstream's node image ignores this setting.
        type: str
        choices: ["", enforced, observed]
        default: ""
      kind_timeout:
        description: Time limit for the cluster to become ready, in seconds.
        type: int
        default: 180
  prefetch:
    short_description: Start building the node image in the background
    description:
      - Starts the build and returns at once. When the role itself runs later, it waits for the same build.
      - Set C(kind_directory), too, if the cluster may exist already. It keeps the kind of image that its nodes have.
    options:
      kind_node_image: *node_image
      kind_kubernetes_version: *kubernetes_version
      kind_debian_suite: *debian_suite
      kind_snapshots: *snapshots
