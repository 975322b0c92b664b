---
# The options of the private step in observability_config.py.
description:
  - Creates the configuration of victoria-metrics, vmalert, Alertmanager and of dashboards from the services and roles
    of an environment. It writes nothing.
  - The team's own files are in the folder C(observability) beside its C(score.yaml). These are rules in the format of
    Prometheus or C(PrometheusRule) objects (C(*.rules.yml)), and dashboards (C(*.dashboard.yml), C(*.dashboard.json)).
    The step checks them, and reports the problems of all files at once, each with file and line.
  - A dashboard in the format of Grafana is passed on as it is. Only Grafana can show it, so it causes a warning if
    there is none.
  - Every pod with the annotation C(prometheus.io/scrape=true) is a target. C(prometheus.io/port), C(prometheus.io/path)
    and C(prometheus.io/scheme) are optional.
  - The parts of the monitoring itself need this annotation, too, and the label C(app.kubernetes.io/name) with their
    name. In O(monitoring_namespace) these are C(metrics), C(logs), C(alerts), C(objects), C(front), and C(alertmanager)
    if there are O(receivers). In the namespace with the suffix C(-agents) it is C(log-agent).
  - The service account of victoria-metrics needs C(get), C(list) and C(watch) for nodes, pods, services and
    endpointslices in the whole cluster, and C(get) for C(nodes/metrics).
  - If a pod without C(prometheus.io/port) declares several ports, each is a target. Start victoria-metrics with
    C(-promscrape.suppressDuplicateScrapeTargetErrors), because a pod with that annotation is found once for each of its
    ports.
check_mode: Only computes.
options:
  environment:
    description: Name of the environment. All metrics get it as the label C(environment).
    type: str
    required: true
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  services:
    description:
      - The services, as M(slipway.platform.score_info) returns them in RV(slipway.platform.score_info#module:services).
      - Metrics of a service are read from its port C(metrics). Alerts follow from its C(objectives) if it has a route.
    type: dict
    default: {}
  metrics:
    description:
      - "Metrics that roles declare in their results, by role: a list of maps with C(namespace), C(service), C(port),
        and optionally C(path) and C(scheme)."
      - C(service) is a Kubernetes Service, and C(port) the number of its pods' port. The Service itself need not have
        this port.
      - Playbooks find them in C(slipway.owned.metrics).
    type: dict
    default: {}
  sleeps:
    description: Whether the environment may sleep. Then no alert fires while it does, except for heartbeats.
    type: bool
    default: false
  backups:
    description: >-
      Seconds for C(rpo) and C(drill), as in C(objectives) of the role backup. Unless it is empty, there are alerts on
      backups and drills.
    type: dict
    default: {}
  kubeconfig:
    description:
      - Kubeconfig of the cluster, to read its C(ServiceMonitor) and C(PodMonitor) objects if it has these kinds. They
        become targets, too; new ones at the next run.
      - Endpoints with credentials are ignored, with a warning, because victoria-metrics may not read secrets.
    type: path
  hostnames:
    description: >-
      Public host names to probe through the gateway. A status below 500 counts as a success, because an API may have no
      page at C(/).
    type: list
    elements: str
    default: []
  routes:
    description: C(routes) of the role ingress. A host whose path C(/) takes gRPC is probed with a call.
    type: list
    elements: dict
    default: []
  gateway_address:
    description: Address of the gateway inside the cluster, as V(host:port). Required with O(hostnames).
    type: str
    default: ""
  alerts:
    description:
      - Changes of built-in alerts, by their names. V(false) switches one off.
      - In a map, C(for) sets how long its condition must last, and C(severity) is V(page) or V(ticket).
    type: dict
    default: {}
  receivers:
    description:
      - Receivers of alerts. A warning names each severity that none takes. The environment V(local) needs none, unless
        a service has an alert that pages.
      - Resolved alerts are reported, too. Alerts that are not resolved are repeated every four hours (V(page)) or every
        day (V(ticket)).
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the receiver, of a-z, 0-9 and -.
        type: str
        required: true
      type:
        description: Kind of the receiver.
        type: str
        required: true
        choices: [webhook, email, pagerduty]
      format:
        description: With V(slack), a V(webhook) gets messages for an incoming webhook of Slack.
        type: str
        choices: [slack]
      severities:
        description: >-
          Alerts that it gets: V(page) for those with the label C(severity) V(page) or V(critical), V(ticket) for all
          others.
        type: list
        elements: str
        choices: [page, ticket]
        default: [page, ticket]
      heartbeat:
        description:
          - Send only the alert C(DeadMansSwitch) to this receiver, every five minutes. This alert always fires.
          - The receiver must raise the alarm when it stops.
        type: bool
        default: false
      url:
        description: >-
          Address of a webhook, without credentials. For V(pagerduty), the address of its API, if it is not the public
          one.
        type: str
      url_secret:
        description:
          - Name of the secret with the address of a webhook, also one of Slack, instead of C(url).
          - Use it if the address is the credential, as for many heartbeats. Each reader of the cluster sees a C(url).
        type: str
      url_file:
        description: File on the controller with this address, instead of C(url_secret).
        type: path
      to:
        description: Recipient of emails.
        type: str
      from:
        description: Sender of emails.
        type: str
      smarthost:
        description: Mail server with port, such as V(mail.example.org:587). It must support STARTTLS.
        type: str
      username:
        description: Login at the mail server.
        type: str
      secret:
        description:
          - Name of the secret with the webhook's bearer token, the password of C(username), or PagerDuty's
            routing key.
        type: str
      secret_file:
        description: File on the controller with this secret, instead of C(secret).
        type: path
  monitoring_namespace:
    description: Namespace of the observability parts.
    type: str
    default: observability
  watched:
    description: >-
      Namespaces to observe besides those of the observability parts, in a cluster that others use, too. If empty, all
      are observed.
    type: list
    elements: str
    default: []
  verify_kubelets:
    description: Whether the cluster's CA must have signed the certificates of the kubelets.
    type: bool
    default: false
  sample_limit:
    description:
      - Samples that a target of a service may return at a time. If there are more, all are refused and an alert fires.
        New series are dropped when a target has created four times as many within a day.
    type: int
    default: 5000
  metrics_server:
    description: Facts that decide C(metrics_server), besides O(services) and the cluster of O(kubeconfig).
    type: dict
    suboptions:
      source:
        description: Folder from which C(go_program) compiles metrics-server, to look for the program in the cache.
        type: path
        required: true
      profile:
        description: Profile of the role observability.
        type: str
        choices: [minimal, full]
        default: minimal
      kubernetes_compiled:
        description: Whether this machine compiled the cluster's Kubernetes.
        type: bool
        default: false
  stack:
    description: >-
      A team's own Prometheus operator, for which to return C(objects). C(targets) are then those of its Prometheus.
    type: dict
    suboptions:
      labels: {description: Labels of the monitors and rules., type: dict, default: {}}
      programs:
        description: Programs of the role observability that run.
        type: list
        elements: str
        default: [objects]
      grafana:
        description: Place and labels of the ConfigMaps with dashboards. If omitted, there are none.
        type: dict
        suboptions:
          namespace:
            description: Namespace that Grafana's sidecar watches. If empty, O(monitoring_namespace).
            type: str
            default: ""
          labels: {description: Labels that the sidecar looks for., type: dict, default: {grafana_dashboard: "1"}}
