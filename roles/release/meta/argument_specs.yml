---
argument_specs:
  main:
    short_description: Deploy the services of an environment as one release
    description:
      - Renders the services and applies them to the cluster in one call. The result is a new revision, which is rolled back if it does not become ready.
      - The run waits for and restores only the services that it changes. With O(release_tree), it writes files for GitOps instead, and the revision is 0.
      - >-
        Returns C(release_result) with C(namespace), C(revision) (the one that serves), C(services) (by name, each with C(url), C(urls), C(image),
        C(config_hash), C(secret_versions) and C(replicas)), C(backups) (the persistent volumes, each with C(name), C(kind), C(namespace), C(claim),
        C(service) and C(resource)) and C(rollout) (C(next_time) and C(lines), if a rollout waits).
      - In check mode, C(services) shows the result that the run would have. The module M(slipway.platform.release_info) shows which pods run which digest.
    author: Slipway maintainers
    options:
      release_kubeconfig:
        description: Kubeconfig of the cluster.
        type: path
        required: true
      release_environment:
        description: Name of the environment.
        type: str
        required: true
      release_namespace:
        description: Namespace of the services, and name of the release.
        type: str
        required: true
      release_services:
        description: Services as listed in the inventory. See the module score_render for the keys of an item.
        type: list
        elements: dict
        required: true
      release_images:
        description: Image of each service by its name, a reference by digest or a dictionary with C(reference) and C(tag), as the image role returns it.
        type: dict
        required: true
      release_domain:
        description: Parent domain for services that do not define a host name.
        type: str
        default: localhost
      release_project_dir:
        description: Base folder for services with a relative C(source).
        type: path
        default: .
      release_imported:
        description: Reference by digest of each image that a C(score.yaml) names by tag, as the image role returns them.
        type: dict
        default: {}
      release_stand_ins:
        description: Whether to render what is not provisioned yet with stand-ins. Only for a preview in check mode.
        type: bool
        default: false
      release_earlier:
        description: The C(services) in the result of the last release. See O(slipway.platform.score_render#module:released).
        type: dict
        default: {}
      release_resources:
        description: Resources that the inventory provides, such as an existing database. See O(slipway.platform.score_render#module:resources).
        type: list
        elements: dict
        default: []
      release_bindings:
        description: Results of the roles that create databases and caches, each with C(host), C(port), C(namespace), C(pod_labels) and C(bindings).
        type: list
        elements: dict
        default: []
      release_secrets:
        description: Secrets that the secrets role delivered, each with C(service), C(resource), C(secret) and C(version).
        type: list
        elements: dict
        default: []
      release_gateway:
        description: Result of the ingress role. Required if a service has a route.
        type: dict
        default: {}
      release_telemetry:
        description: Address for traces, metrics and logs of OpenTelemetry (C(observability_result.otlp)). If empty, services get none.
        type: dict
        default: {}
      release_aws_profile:
        description: >-
          Profile of your AWS configuration, for the figures of a load balancer in C(release_gateway). If it is empty, the credentials of the environment or of
          this machine apply.
        type: str
        default: ""
      release_monitoring:
        description: >-
          Result of the observability role. Services with a strategy of their own (C(metadata.slipway.rollout)) are judged by its metrics. If it is empty, their
          rollouts wait for a person.
        type: dict
        default: {}
      release_only:
        description: Services whose rollouts the run may change or resume, as in O(slipway.platform.rollout#module:only). If it is empty, all.
        type: list
        elements: str
        default: []
      release_patience:
        description: >-
          Time in seconds that a run waits for the steps of a rollout. If the rollout takes longer, C(release_result.rollout) says when to resume, and the next
          run does.
        type: int
        default: 900
      release_rollout:
        description: Decision of a person about a rollout, as in O(slipway.platform.rollout#module:word). Empty for none.
        type: str
        default: ""
      release_rollout_by:
        description: Name of that person.
        type: str
        default: ""
      release_author:
        description: Person or pipeline that makes the release. A new revision records this name.
        type: str
        default: ""
      release_scrape_namespaces:
        description: Namespaces whose pods may read the port C(metrics) of the services.
        type: list
        elements: str
        default: [observability]
        version_added: 0.1.0
      release_mesh:
        description: The option C(mesh) of M(slipway.platform.score_render). If empty, the services are in no mesh.
        type: dict
        default: {}
        version_added: 0.1.0
      release_patches:
        description: The option C(patches) of M(slipway.platform.score_render).
        type: list
        elements: dict
        default: []
        version_added: 0.1.0
      release_aws_region:
        description: Region for services with an IAM role.
        type: str
        default: ""
        version_added: 0.1.0
      release_dns:
        description: Addresses of DNS servers that do not run as pods, such as those on nodes of EKS Auto Mode. Services may reach port 53 at these addresses.
        type: list
        elements: str
        default: []
      release_zones:
        description: >-
          Zones in which the cluster starts nodes when pods wait. If there are several, the pods of a service use at least two. Empty if its nodes are fixed.
        type: list
        elements: str
        default: []
      release_restoring:
        description: Whether the run brings back what has run before, as a rollback does. Dangers that no waiver names then only warn.
        type: bool
        default: false
        version_added: 0.2.0
      release_zone_spread:
        description: >-
          Whether the pods of a service must be spread over zones, or only should be. With V(required), nodes without a zone label get no pods. The playbooks
          choose it for clusters whose zones they know.
        type: str
        choices: [required, preferred]
        default: preferred
        version_added: 0.2.0
      release_shared_storage_class:
        description: StorageClass of volumes that pods on several nodes can write to (class C(shared) in score.yaml). If empty, there are none.
        type: str
        default: ""
      release_pull_secret_file:
        description: Docker C(config.json) with the credentials that the cluster uses for pulling. Empty if the nodes need none.
        type: path
        default: ""
      release_tree:
        description: >-
          Folder for the manifests, and the controller that pulls them, as in O(slipway.platform.manifest_tree#module:tree). If set, the role writes the
          release there and does not contact the cluster.
        type: dict
        default: {}
      release_tree_objects:
        description: Further manifests for O(release_tree), such as C(secrets_result.objects).
        type: list
        elements: dict
        default: []
      release_tree_charts:
        description: Charts that O(release_tree) gets as HelmReleases, as in O(slipway.platform.manifest_tree#module:charts).
        type: list
        elements: dict
        default: []
        version_added: 0.1.0
      release_flagger:
        description: Surroundings of Flagger for O(release_tree), as in O(slipway.platform.manifest_tree#module:flagger).
        type: dict
        default: {}
        version_added: 0.1.0
      release_definitions:
        description: Manifests of a release that runs, to write into O(release_tree). Then nothing is rendered.
        type: list
        elements: dict
        default: []
      release_store:
        description: Place of the environment's documents, where the service specs are kept (option C(store) of C(deployed_admit)).
        type: dict
        default: {}
      release_scope:
        description: If set, the role refuses rejected images and services that were not promoted (option C(scope) of C(deployed_admit)).
        type: dict
        default: {}
      release_admission:
        description: If set with O(release_scope), the cluster admits only released images (option C(admission) of C(deployed_admit)).
        type: dict
        default: {}
        version_added: 0.1.0
      release_backups:
        description: If set, the role creates a point in the backups before a migration (option C(environment) of C(backup_save)).
        type: dict
        default: {}
      release_migrate_again:
        description: Services whose migration runs, also if it has completed before.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      release_migrate_command:
        description: Command to show with a migration that is left out (option C(migrate_command) of C(release)).
        type: str
        default: ""
        version_added: 0.1.0
      release_psql:
        description: The key C(psql) in the result of the role postgres, to read schemas before and after a migration.
        type: dict
        default: {}
        version_added: 0.1.0
      release_tools:
        description: Image with BusyBox, to ask a service from within its pod. Empty means that of Slipway's PostgreSQL in the cluster.
        type: str
        default: ""
        version_added: 0.1.0
      release_links:
        description: Whether to follow the links of each service's page, before and after a release. Links can have effects.
        type: bool
        default: false
        version_added: 0.1.0
      release_undo:
        description: Whether to roll a release back that turns an answering service into a failing one.
        type: bool
        default: true
        version_added: 0.1.0
      release_signer:
        description: >-
          Key that signs an attestation, attached to the digests of the services, that they were deployed here, as in
          O(slipway.platform.promotion_statement#module:signer). If empty, no attestations are made.
        type: dict
        default: {}
      release_rollout_signer:
        description: >-
          Key that signs how a rollout ended, in the format of O(release_signer). If the image passed, that is an attestation C(tested) for each kind of test,
          which a policy can require; otherwise, a rejection. If empty, nothing is recorded.
        type: dict
        default: {}
      release_registry:
        description: Registry to attach the attestations in, with C(host), C(ca_file), C(auth_file) and C(aws_profile). Required with O(release_signer).
        type: dict
        default: {}
      release_settings:
        description: Settings for all services, such as C(replicas) or C(zone_spread). See the module score_render for the keys.
        type: dict
        default: {}
      release_quota:
        description: Limits (C(spec.hard)) in the ResourceQuota of the namespace. If empty, there is no quota.
        type: dict
        default:
          pods: "50"
          requests.cpu: "4"
          requests.memory: 4Gi
      release_log_storage:
        description: >-
          Room on the node's disk for the logs of a container, such as V(1Gi). Its limit of C(ephemeral-storage) is this plus the sizes of its pod's temporary
          folders. If empty, there is no such limit.
        type: str
        default: 1Gi
      release_timeout:
        description: Time limit for the release to become ready, in seconds.
        type: int
        default: 300
      release_force:
        description: Whether to take over fields that another field manager owns.
        type: bool
        default: false
