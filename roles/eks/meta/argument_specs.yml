---
argument_specs:
  main:
    short_description: Create a Kubernetes cluster on AWS, with its network and access rights
    description:
      - Creates a VPC with private nodes, an EKS cluster with Auto Mode or managed node groups, its add-ons, and role-based access for people.
      - Region and profile are taken from C(group/slipway.platform.aws) in C(module_defaults).
      - >-
        Before it creates a cluster, the role compares the account's quotas of Elastic IPs and vCPUs with its needs. It refuses what certainly fails, and
        warns about the rest. Without the permission C(servicequotas:GetServiceQuota), it only warns.
      - >-
        An C(admin) has EKS's policy for cluster administrators. Readers and developers are in the Kubernetes groups C(slipway:readers) and
        C(slipway:developers:<namespace>). Users of O(eks_oidc) need the kubeconfig with the ending C(.login) beside O(eks_kubeconfig), and the program
        C(kubectl oidc-login).
      - >-
        Returns C(eks_result) with C(provider), C(name), C(arn), C(kubeconfig), C(endpoint), C(zones), C(zones_on_demand) (those in which Auto Mode starts
        nodes), C(kubernetes_version), C(support) (the end of that version's standard support), C(network_policy) (C(unknown), since only C(verify.yml) tries
        them), C(storage_class), C(shared_storage_class) (empty without O(eks_shared_storage)), C(vpc) (C(id), C(cidr) and C(further_cidrs)),
        C(subnets) (C(public) and
        C(private) have IDs by zone; C(isolated) has C(ids) and C(cidrs) for each set), C(security_group), C(node_role), C(dns) (resolver addresses that
        belong to no pod), C(user_tags) (whether EKS's controllers may set your own tags) and C(certificates) (those that C(certificates.yml) checks).
    author: Slipway maintainers
    options:
      eks_name:
        description: Name of the cluster, and prefix of the names of all its resources.
        type: str
        required: true
      eks_environment:
        description: Environment that the cluster belongs to, stored in the tag C(slipway:environment).
        type: str
        required: true
      eks_kubeconfig:
        description: Path to write the kubeconfig to. It contains no token; a program beside it gets one from AWS each time.
        type: path
        required: true
      eks_zones:
        description: Availability zones. EKS requires two; with three, the cluster tolerates the loss of one.
        type: list
        elements: str
        required: true
      eks_state:
        description: >-
          Whether the cluster should exist. C(absent) removes all of it, including resources created by its controllers, even if the cluster is protected.
        type: str
        choices: [present, absent]
        default: present
      eks_cluster:
        description: >-
          With V(existing), the role only reads the cluster O(eks_name), writes its kubeconfig and assigns
          O(eks_pod_roles). It needs O(eks_vpc), and an identity that administers the cluster.
        type: str
        choices: [slipway, existing]
        default: slipway
        version_added: 0.1.0
      eks_vpc:
        description: An existing network, which the role checks but never changes. If empty, it creates one.
        type: dict
        default: {}
        version_added: 0.1.0
        options:
          id:
            description: Id of the VPC.
            type: str
          private_subnets:
            description: Ids of the subnets for nodes, one in each zone of O(eks_zones).
            type: list
            elements: str
          public_subnets:
            description: Ids of the subnets for a load balancer that faces the internet, one in each of these zones.
            type: list
            elements: str
          database_subnets:
            description: Ids of the subnets for RDS, in at least two zones. Defaults to the private ones.
            type: list
            elements: str
      eks_tag_nodes:
        description:
          - Whether new volumes and the nodes of Auto Mode get O(eks_tags).
          - The cluster then has a NodePool of its own. If you change this later, EKS replaces all nodes at once.
        type: bool
        default: false
        version_added: 0.1.0
      eks_pod_roles:
        description: >-
          IAM roles for the pods of C(namespace), in C(associations) as M(slipway.platform.eks_pod_identity_association)
          takes them. They get C(tags). Other associations of the namespace that have the tags C(marks) are removed.
        type: dict
        default: {}
        version_added: 0.1.0
      eks_version:
        description: >-
          Kubernetes version. If empty, a new cluster gets the newest that EKS offers, and an existing one keeps its
          own. The role upgrades by one minor version at a time, and never downgrades.
        type: str
        default: ""
      eks_cidr:
        description: Address range of the VPC. It can't be changed later.
        type: str
        default: 10.20.0.0/16
      eks_service_cidr:
        description: Address range of Services, a private range between /24 and /12 outside of the VPC's range. It can't be changed later.
        type: str
        default: 172.20.0.0/16
      eks_peers:
        description: VPCs of this account and region that this one will be peered with, by id or tag Name. Overlapping address ranges are refused.
        type: list
        elements: str
        default: []
      eks_isolated_subnets:
        description: >-
          Names of sets of subnets without outgoing access, for example one set for the databases of each environment. Each set has a subnet in each zone. Add
          new sets at the end.
        type: list
        elements: str
        default: []
      eks_nat:
        description: NAT gateways for the private subnets. C(single) is cheaper, C(one_per_zone) tolerates the loss of a zone.
        type: str
        choices: [single, one_per_zone]
        default: single
      eks_interface_endpoints:
        description: AWS services that nodes reach without the NAT gateway, such as C(ecr.dkr). Each endpoint is charged by the hour and zone.
        type: list
        elements: str
        default: []
      eks_endpoint_public_cidrs:
        description: >-
          Networks that may reach the Kubernetes API over the internet. If empty, none may, and this machine needs a route into the VPC. A new VPC has none, so
          the first run needs the public address of this machine.
        type: list
        elements: str
        default: []
      eks_endpoint_private_cidrs:
        description: >-
          Networks that are connected to the VPC, by VPN or peering, and may reach the Kubernetes API inside of it. Nodes always may.
        type: list
        elements: str
        default: []
      eks_api_reachable:
        description: Set it if something else connects this machine to a new VPC while the cluster is created. O(eks_endpoint_public_cidrs) may then be empty.
        type: bool
        default: false
      eks_logs:
        description: Control plane logs to keep. CloudWatch charges by volume, and V(audit) is by far the largest.
        type: list
        elements: str
        default: [api, audit, authenticator]
      eks_log_retention_days:
        description: Number of days to keep these logs.
        type: int
        default: 30
      eks_nodes:
        description: Type of node management. C(auto) is EKS Auto Mode, which also provides volumes, load balancers and DNS; C(managed) uses node groups.
        type: str
        choices: [auto, managed]
        default: auto
      eks_nodegroups:
        description: >-
          Node groups for C(managed), in the format of M(slipway.platform.eks_nodegroup); role and subnets are those of the cluster. A group without
          C(version) follows the version of the cluster.
        type: list
        elements: dict
        default: []
      eks_auto_mode_vcpus:
        description: >-
          Number of vCPUs of the nodes that C(auto) is expected to start at first. A new cluster gets a warning if the account may not have as many. The default
          is the smallest node.
        type: int
        default: 2
      eks_access:
        description: IAM roles or users that may use the cluster. The identity that runs this role is always an administrator and need not be listed.
        type: list
        elements: dict
        default: []
        options:
          principal_arn:
            description: ARN of the IAM role or user.
            type: str
            required: true
          role:
            description: >-
              Access level. C(admin) may do everything, C(developer) may read and change objects in C(namespaces),
              C(reader) may read everything except Secrets, C(approver) may read waiting plans and workloads.
            type: str
            required: true
            choices: [admin, approver, developer, reader]
          namespaces:
            description: Namespaces in which a C(developer) may change objects.
            type: list
            elements: str
            default: []
      eks_oidc:
        description: >-
          OpenID Connect provider of the company login, through which people can log in, in addition to IAM roles. If empty, an existing provider is removed
          from the cluster. EKS needs 15 to 30 minutes to add or remove one.
        type: dict
        default: {}
        options:
          name:
            description: Name of the provider in the cluster. Defaults to C(sso).
            type: str
          issuer_url:
            description: Issuer in the tokens (C(iss)). Required for a new provider.
            type: str
          client_id:
            description: Audience in the tokens (C(aud)). Required for a new provider.
            type: str
          username_claim:
            description: Claim that contains the user name. EKS defaults to C(sub).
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
            description: Scopes that people's programs ask for, besides C(openid). Defaults to C(email) and C(profile).
            type: list
            elements: str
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
                description: Access level, as in O(eks_access).
                type: str
                required: true
                choices: [admin, approver, developer, reader]
              namespaces:
                description: Namespaces in which a C(developer) may change objects.
                type: list
                elements: str
          replace:
            description: Whether to remove and add a provider whose settings differ, since EKS cannot change them. Nobody can log in through it in the meantime.
            type: bool
      eks_addons:
        description: >-
          EKS add-ons, in the format of M(slipway.platform.eks_addon). An add-on with C(policies) and C(service_account) gets its own IAM role. An add-on
          without C(version) follows the EKS default for the version of the cluster, and is never downgraded.
        type: list
        elements: dict
        default:
          - name: metrics-server
          - name: kube-state-metrics
      eks_addon_upgrades:
        description: With V(false), an installed add-on keeps a compatible version, unless its item names an exact one.
        type: bool
        default: false
      eks_default_storage_class:
        description: Whether volumes without a StorageClass use C(gp3), and snapshots of them without a class, too.
        type: bool
        default: true
      eks_shared_storage:
        description: >-
          Whether pods on several nodes can write to the same volume. The role then creates a file system of Amazon EFS and the StorageClass C(efs).
        type: bool
        default: false
      eks_keep_data:
        description: Whether that file system stays when O(eks_state=absent). The next cluster of this name uses it again.
        type: bool
        default: true
      eks_deletion_protection:
        description: Whether the cluster is protected from deletion until this is turned off.
        type: bool
        default: true
      eks_zonal_shift:
        description: Whether traffic may be shifted away from an impaired zone.
        type: bool
        default: true
      eks_tags:
        description: Tags of all resources.
        type: dict
        default: {}
      eks_timeout:
        description: Time limit for the cluster to become ready, in seconds.
        type: int
        default: 3600
