---
argument_specs:
  main:
    short_description: Create a PostgreSQL server, with a database and a binding for each resource of a service
    description:
      - >-
        Creates a PostgreSQL server and, for every resource of type postgres, a database, an owner, two logins (one in use at a time) and a binding in
        the secret store.
      - >-
        The superuser of the V(local) server has no password and no network access. The data is in the claim C(data-postgres-0), which survives pods,
        nodes and the StatefulSet. The server loads a renewed certificate without closing connections.
      - >-
        For V(rds), each run reads the master password from Secrets Manager (C(secretsmanager:GetSecretValue), and C(kms:Decrypt) with the key), and
        passes it to psql in the pod C(postgres-client-0), which stores nothing. The final snapshot is C(<postgres_name>-final). The copy of the
        backups in the standby region, and its key, outlive the instance.
      - >-
        An RDS instance that you restored by hand keeps the key and the subnet group of its source; set O(postgres_name) to its name.
      - >-
        Returns C(postgres_result) with C(provider), C(host), C(port), C(namespace), C(pod_labels), C(image), C(engine_version), C(kept) (for
        V(local), services that may still connect only for a revision), C(orphans) (databases without a resource, which the role never drops), C(psql)
        (C(namespace) and C(pod) in which SQL runs), C(metrics) (scrape targets), C(backups) (backup targets), and C(bindings), each with C(service),
        C(resource), C(namespace), C(secret), C(database), C(type) and C(version).
      - >-
        For V(rds), C(cidrs) replaces C(namespace) and C(pod_labels), and C(psql) also has an C(administrator). The result also has C(instance_arn),
        C(secret_arn), and C(size) for the limits of alarms.
      - >-
        A binding's secret has the entries C(type), C(provider), C(host), C(port), C(database), C(username), C(password), C(uri) and C(ca.crt). In
        check mode before the first run, its version is C(known-after-apply).
    options:
      postgres_kubeconfig:
        description: >-
          Kubeconfig of the cluster. RDS needs it only for O(postgres_databases) and O(postgres_readers), which a client
          pod creates.
        type: path
        default: ""
      postgres_registry:
        description: >-
          Registry to push the images to and pull them from. RDS needs it only for the client pod. Without that pod,
          the result has no C(image), C(psql) and C(orphans).
        type: dict
        default: {}
        options:
          host:
            description: Registry host as in image references.
            type: str
          ca_file:
            description: Certificate authority that signed the registry's certificate.
            type: path
          auth_file:
            description: Docker C(config.json) with the credentials for pushing. If empty, they are determined by the type of registry.
            type: path
          aws_profile:
            description: AWS profile for getting push credentials from Amazon ECR. If empty, boto3 finds the credentials as usual.
            type: str
          pull_secret_file:
            description: Docker C(config.json) with the credentials that the cluster uses for pulling. Empty if the nodes need none.
            type: path
      postgres_tls:
        description: >-
          Server certificate for C(postgres.<postgres_namespace>.svc.cluster.local), its key, and the CA that services use to verify it. Required for
          V(local).
        type: dict
        default: {}
        options:
          cert_file:
            description: Certificate (PEM).
            type: path
          key_file:
            description: Private key (PEM).
            type: path
          ca_file:
            description: Certificate authority (PEM).
            type: path
      postgres_provider: &provider
        description: Type of server. V(local) runs it in the cluster, V(rds) uses Amazon RDS.
        type: str
        choices: [local, rds]
        default: local
      postgres_state: &state
        description: >-
          Whether the server should exist. For V(rds), V(absent) deletes the instance, even if it is protected from deletion, with its security group and its
          logs. A final snapshot, the automated backups and the key that decrypts them are kept. A V(local) server is removed with its namespace.
        type: str
        choices: [present, absent]
        default: present
      postgres_keep_data:
        description: Whether O(postgres_state=absent) creates a final snapshot and keeps the automated backups and the key. Otherwise the data is lost.
        type: bool
        default: true
      postgres_databases:
        description: Service resources that need a database.
        type: list
        elements: dict
        default: []
        options:
          service:
            description: Name of the service.
            type: str
            required: true
          resource:
            description: Name of the resource in the service's C(score.yaml).
            type: str
            required: true
          namespace:
            description: Namespace of the service.
            type: str
            required: true
          origin:
            description: An earlier name of the service. The resource is named after it, so that a renamed service keeps its data.
            type: str
          id:
            description: >-
              Resources with the same id use the same database. A resource that already has a database of its own keeps it.
            type: str
          extensions:
            description: Extensions to create in the database.
            type: list
            elements: str
      postgres_namespace:
        description: Namespace of the server's pod, or of the pod that runs SQL for V(rds). Environments that share a cluster each need their own.
        type: str
        default: postgres
      postgres_store_namespace:
        description: Namespace of the secret store, which contains the bindings. Environments that share a cluster each need their own.
        type: str
        default: slipway-secrets
      postgres_storage_class:
        description:
          StorageClass of the data volume, for V(local). Its volumes must outlive pods and nodes. If empty, an existing server keeps its class, and a
          new one gets the cluster's default.
        type: str
        default: ""
      postgres_storage:
        description: Size of the data volume, for V(local).
        type: str
        default: 2Gi
      postgres_memory_mib:
        description: Memory of the server in MiB, for V(local).
        type: int
        default: 512
      postgres_max_connections:
        description: Maximum number of connections to the server, for V(local). RDS calculates it from the memory of the instance.
        type: int
        default: 100
      postgres_connection_limit:
        description: Maximum number of connections for each login role of a service.
        type: int
        default: 40
      postgres_session_settings:
        description: Session defaults for the login roles of services.
        type: dict
        default:
          search_path: public
          statement_timeout: 30s
          idle_in_transaction_session_timeout: 60s
      postgres_parameters:
        description: Additional server parameters (C(postgresql.conf), or the parameter group of RDS). They override those that the role sets.
        type: dict
        default: {}
      postgres_scrape_namespaces:
        description: Namespaces whose pods may read the server's metrics, for V(local).
        type: list
        elements: str
        default: [observability]
      postgres_image_generation: &image_generation
        description: Change this value to rebuild the images from the latest Debian packages.
        type: str
        default: "1"
      postgres_timeout:
        description: Time limit for the server to become ready, in seconds.
        type: int
        default: 180
      postgres_version: &version
        description: >-
          PostgreSQL version of a new server, and the goal of an upgrade. For V(local), V(15) or V(17). For V(rds), a major version, or with the minor version,
          such as V(17.6).
        type: str
        default: "17"
      postgres_upgrades:
        description: Largest version step that a run may take to reach O(postgres_version). An existing V(local) server keeps its version unless it is V(major).
        type: str
        choices: [none, minor, major]
        default: minor
      postgres_upgrade_timeout:
        description: Time limit for copying and comparing the data in an upgrade, in seconds, for V(local).
        type: int
        default: 3600
      postgres_readers:
        description: Logins that may only read a database. One that you remove is locked out.
        type: list
        elements: dict
        default: []
        version_added: 0.1.0
        options:
          name:
            description: Name of the reader. Its login is C(<name>_reader), and its secret in the store C(<name>.reader).
            type: str
            required: true
          service:
            description: Service whose database it may read.
            type: str
            required: true
          resource:
            description: Name of the database in C(score.yaml), if the service has several.
            type: str
            default: ""
      postgres_clients:
        description: Security groups, prefix lists and networks that may connect to RDS, besides the nodes.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      postgres_admin_extensions:
        description: Extensions that services may ask for although only an administrator can create them. Trusted ones, such as V(pg_trgm), need no entry.
        type: list
        elements: str
        default: [vector]
      postgres_backups: &backups
        description: >-
          The backups of the environment (C(slipway.backups)). With them, the local server archives its log and saves itself. Turning them on or off
          restarts it once.
        type: dict
        default: {}
      postgres_backup_hours:
        description: Hours between two backups of the local server. A restore replays the log since the last one, so fewer hours make it faster.
        type: int
        default: 2
      postgres_restore:
        description: >-
          Restore the whole local server if its volume is empty. C(history) names the history to read, and C(to) a moment, a point or V(latest).
          The server gets the major version of the backup.
        type: dict
        default: {}
      postgres_name:
        description: Name of the RDS instance and of all its resources. Required for V(rds). The playbooks default to C(slipway-<environment>).
        type: str
        default: ""
      postgres_snapshot:
        description: Snapshot to create the RDS instance from, such as the final one of a removed instance, or the ARN of replicated backups.
        type: str
        default: ""
        version_added: 0.1.0
      postgres_standby_region:
        description: Region that gets a copy of the automated backups of RDS.
        type: str
        default: ""
        version_added: 0.1.0
      postgres_network:
        description: Network of the RDS instance. Required for V(rds).
        type: dict
        default: {}
        options:
          vpc_id:
            description: Id of the VPC.
            type: str
          subnets:
            description: Ids of private subnets, in at least two zones.
            type: list
            elements: str
          security_groups:
            description: Security groups of the nodes. Only these can reach the port of the instance.
            type: list
            elements: str
          cidrs:
            description: Address ranges of the instance, used in the network policies of its clients.
            type: list
            elements: str
      postgres_instance_class:
        description: Instance class.
        type: str
        default: db.t4g.medium
      postgres_storage_gib:
        description: Storage in GiB. RDS never shrinks it.
        type: int
        default: 20
      postgres_max_storage_gib:
        description: Upper limit for automatic storage growth, in GiB; 0 disables it.
        type: int
        default: 100
      postgres_multi_az:
        description: Whether to run a standby instance in another zone, which doubles the price.
        type: bool
        default: true
      postgres_kms_key:
        description: ARN of the key that encrypts the storage and the master user's secret. If empty, the role creates a key. It can't be changed later.
        type: str
        default: ""
      postgres_backup_days:
        description: Number of days for which any point in time can be restored.
        type: int
        default: 7
      postgres_backup_window:
        description: Daily time window for backups, in UTC.
        type: str
        default: 01:00-02:00
      postgres_maintenance_window:
        description: Weekly time window for maintenance by RDS, in UTC.
        type: str
        default: sun:03:00-sun:04:00
      postgres_deletion_protection:
        description: Whether the instance is protected from deletion until this is turned off.
        type: bool
        default: true
      postgres_log_exports:
        description: Logs to export to CloudWatch.
        type: list
        elements: str
        default: [postgresql, upgrade]
      postgres_log_retention_days:
        description: Number of days to keep these logs.
        type: int
        default: 30
      postgres_apply_immediately:
        description: Whether to apply changes now that would otherwise wait for the maintenance window. The instance may restart.
        type: bool
        default: false
      postgres_ca_bundle_url:
        description: >-
          URL of the certificate authorities of RDS. The smaller bundle of a single region is at C(<region>/<region>-bundle.pem). In AWS GovCloud (US) and
          China, the default stands for the bundle of their own CAs.
        type: str
        default: https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem
      postgres_ca_file:
        description: File to store these CAs in. Required for V(rds). Delete it to download newer ones.
        type: path
        default: ""
      postgres_tags:
        description: Tags of the AWS resources.
        type: dict
        default: {}
      postgres_rds_timeout:
        description: Time limit for the RDS instance, in seconds.
        type: int
        default: 3600
  prefetch:
    short_description: Start building the PostgreSQL images in the background
    description:
      - Starts the build and returns at once. When the role itself runs later, it waits for the same build.
    options:
      postgres_provider: *provider
      postgres_state: *state
      postgres_image_generation: *image_generation
      postgres_version: *version
      postgres_backups: *backups
