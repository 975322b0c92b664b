---
argument_specs:
  main:
    short_description: Collect metrics and logs, evaluate alerts, and serve a web UI for them
    description:
      - Runs the programs that collect the metrics and logs of everything in the cluster, evaluate alert rules, and serve dashboards and queries behind a login.
      - Returns C(observability_result), with C(profile), C(namespace), C(image), the C(url) of the web UI, and its C(login) (C(username), C(namespace),
        C(secret)). C(otlp) has C(endpoint), C(port), C(namespace) and C(pod_labels).
      - C(mesh) tells whether the pod that reads the metrics is in the service mesh. C(balanced) is true behind a load balancer of AWS, whose requests no
        gateway counts.
      - C(targets) lists the expected targets, each with C(job), C(namespace), C(port), C(least), C(stage), and a C(query) that counts those that are up.
      - With a team's own stack, C(stack) has the address of each server and C(environment) the label of its series, in place of C(url) and C(login).
      - On AWS, the result has C(profile), C(alarms) (their prefix), C(topics) (ARNs by name), C(log_groups), C(otlp), and C(cloudwatch) with the names that
        C(verify.yml) looks for.
      - The reference of an inventory's variables describes the keys of receivers, tolerations and a team's servers.
      - The gateway must serve O(observability_hostname), and routes of O(observability_namespace). Give both to the role ingress, in C(ingress_hostnames) and
        C(ingress_route_namespaces).
    options:
      observability_kubeconfig:
        description: Kubeconfig of the cluster.
        type: path
        required: true
      observability_registry:
        description: Registry to push the images to and pull them from. May be empty if O(observability_profile=off).
        type: dict
        required: true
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
      observability_provider:
        description: >-
          V(local) runs all programs in the cluster. V(aws) uses an EKS add-on, CloudWatch and SNS; of the other inputs, it takes those for services, receivers,
          the gateway and the retention of logs. V(existing) installs no store, and uses a team's own Prometheus operator, Loki and tracing.
        type: str
        choices: [local, aws, existing]
        default: local
      observability_profile:
        description: >-
          Programs to run. V(minimal) collects metrics and logs, evaluates alerts, serves the pages, and gives autoscalers their metrics.
          V(full) also sends a request to each public host name every 15 seconds, through the gateway, and always serves C(kubectl top).
          V(off) removes all programs and keeps their data.
        type: str
        choices: ["off", minimal, full]
        default: "off"
      observability_kubernetes_compiled:
        description: >-
          Whether this machine compiled the cluster's Kubernetes. metrics-server then compiles in seconds, and always runs. Otherwise it takes minutes, so the
          profile V(minimal) adds it only for autoscalers, or if the cache has it on the first run.
        type: bool
        default: true
      observability_environment:
        description: Name of the environment, a label of all metrics.
        type: str
        default: ""
      observability_services:
        description: Services by name, as the module score_info returns them. Their metrics, objectives, rules and dashboards are found there.
        type: dict
        default: {}
      observability_services_namespace:
        description: Namespace of the services. Required unless O(observability_profile=off).
        type: str
        default: ""
      observability_metrics:
        description: Metrics of other roles, by role. Each role returns them as C(metrics) in its result, as a list of namespace, service and port.
        type: dict
        default: {}
      observability_backups:
        description: C(objectives) of the result of the role backup. Unless it is empty, there are alerts on backups and drills.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_sleeps:
        description: Whether the environment may sleep. Then no alert fires while it does, except for heartbeats.
        type: bool
        default: false
        version_added: 0.1.0
      observability_mesh:
        description: Whether the pod that reads the metrics is in Istio's ambient mesh, for V(local).
        type: bool
        default: false
        version_added: 0.1.0
      observability_receivers:
        description: Receivers of alerts. Without any, alerts are only shown on the pages.
        type: list
        elements: dict
        default: []
      observability_alerts:
        description: >-
          Changes of built-in alerts, by their names: V(false) switches one off, and a map sets C(for) and C(severity).
        type: dict
        default: {}
        version_added: 0.1.0
      observability_gateway:
        description: Gateway that serves the pages; the result of the role ingress. If empty, the pages have no address outside the cluster.
        type: dict
        default: {}
      observability_hostname:
        description: Host name of the pages. Required with O(observability_gateway), whose certificate must contain it.
        type: str
        default: ""
      observability_namespace:
        description: Namespace of the programs. The log agents have their own, whose name ends with C(-agents).
        type: str
        default: observability
      observability_store_namespace:
        description: Namespace of the secret store, which contains the password of the pages.
        type: str
        default: slipway-secrets
      observability_watched:
        description: Namespaces whose metrics and logs are collected, besides those of this role, in a cluster that others use, too. If empty, all are.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      observability_earlier:
        description: Result of the role's last run. If the provider or the namespace has changed since, the role removes the earlier parts, except data.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_node_selector:
        description: Labels of the nodes for the programs. Log agents run on the other nodes, too.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_tolerations:
        description: Tolerations of the programs, as in a pod. Log agents tolerate every taint.
        type: list
        elements: dict
        default: []
        version_added: 0.1.0
      observability_log_folders:
        description: Folders of the nodes to which links in C(/var/log) lead, such as V(/var/lib/docker/containers). Log agents may read them.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
      observability_verify_kubelets:
        description: Whether the cluster's CA must have signed the certificates of the kubelets. Those of kubeadm sign their own by default.
        type: bool
        default: false
        version_added: 0.1.0
      observability_storage_class:
        description: >-
          StorageClass of new volumes, which must outlive pods and nodes.
          If empty, it is the cluster's default.
        type: str
        default: ""
      observability_metrics_gib:
        description: Size of the volume for metrics, in GiB.
        type: int
        default: 5
      observability_metrics_retention:
        description: Time for which metrics are kept, such as V(7d).
        type: str
        default: 7d
      observability_logs_gib:
        description: Size of the volume for logs, in GiB. When four fifths of it are used, the oldest day is deleted.
        type: int
        default: 5
      observability_logs_retention:
        description: Time for which logs are kept, such as V(7d).
        type: str
        default: 7d
      observability_spans_per_second:
        description: Number of spans that are stored in a second. If more arrive, whole traces are left out.
        type: int
        default: 1000
      observability_image_generation:
        description: Change this value to rebuild the images from the latest Debian packages.
        type: str
        default: "1"
      observability_addon:
        description: >-
          With V(existing), the cluster has CloudWatch's add-on already, with OTel Container Insights. The role then
          leaves it, its IAM role and its log groups alone.
        type: str
        choices: [slipway, existing]
        default: slipway
        version_added: 0.1.0
      observability_addon_upgrades:
        description: On EKS, install each new version of the CloudWatch add-on. With V(false), a compatible one stays.
        type: bool
        default: false
      observability_timeout:
        description: Time limit for all programs to become ready, in seconds.
        type: int
        default: 300
      observability_prometheus:
        description: The team's Prometheus. Required with O(observability_provider=existing).
        type: dict
        default: {}
        version_added: 0.1.0
      observability_loki:
        description: The team's Loki. If empty, no logs are sent.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_otlp:
        description: The team's address for OTLP over HTTP. If empty, requests are not traced.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_jaeger:
        description: Address of Jaeger's API, where C(verify.yml) looks for these traces.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_grafana:
        description: Namespace and labels of the ConfigMaps with dashboards for the team's Grafana.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_secret_files:
        description: Files by the name of a secret. If such a file exists, it has a credential of these servers that the store does not have yet.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_cluster:
        description: The EKS cluster. Required with O(observability_provider=aws).
        type: dict
        default: {}
        options:
          name:
            description: Name of the cluster.
            type: str
          namespaces:
            description: >-
              Namespaces of this environment, if it shares the cluster with others. The add-on then stays in the cluster when this environment is switched off.
            type: list
            elements: str
          storage_class:
            description: StorageClass that was created with the cluster. It applies if the cluster has no default.
            type: str
            version_added: 0.1.0
          grows:
            description: Whether the cluster starts nodes for pods that wait.
            type: bool
            version_added: 0.1.0
          tags:
            description: Tags of the parts that all environments on the cluster share. By default, they have those of O(observability_tags).
            type: dict
          cidrs:
            description: Address ranges of the nodes. Network policies let services send OpenTelemetry data to the agent there.
            type: list
            elements: str
            version_added: 0.1.0
      observability_database:
        description: Result of the role postgres. With O(observability_provider=aws), an RDS instance gets alarms.
        type: dict
        default: {}
        version_added: 0.1.0
      observability_tags:
        description: Tags of the AWS resources.
        type: dict
        default: {}
