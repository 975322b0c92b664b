# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/observability/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: observability_config
short_description: (internal) Compute the configuration of metrics, alerts and dashboards
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Creates the configuration of victoria-metrics, vmalert, Alertmanager and of dashboards from the services and roles of an environment. It writes
    nothing.
  - The team's own files are in the folder C(observability) beside its C(score.yaml). These are rules in the format of Prometheus or
    C(PrometheusRule) objects (C(*.rules.yml)), and dashboards (C(*.dashboard.yml), C(*.dashboard.json)).
    The module checks them, and reports the problems of all files at once, each with file and line.
  - A dashboard in the format of Grafana is passed on as it is. Only Grafana can show it, so it causes a warning if there is none.
  - Every pod with the annotation C(prometheus.io/scrape=true) is a target. C(prometheus.io/port), C(prometheus.io/path) and C(prometheus.io/scheme) are
    optional.
  - The parts of the monitoring itself need this annotation, too, and the label C(app.kubernetes.io/name) with their name. In O(monitoring_namespace) these are
    C(metrics), C(logs), C(alerts), C(objects), C(front), and C(alertmanager) if there are O(receivers). In the namespace with the suffix C(-agents) it is
    C(log-agent).
  - The service account of victoria-metrics needs C(get), C(list) and C(watch) for nodes, pods, services and endpointslices in the whole cluster, and C(get) for
    C(nodes/metrics).
  - If a pod without C(prometheus.io/port) declares several ports, each is a target. Start victoria-metrics with
    C(-promscrape.suppressDuplicateScrapeTargetErrors), because a pod with that annotation is found once for each of its ports.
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
      - "Metrics that roles declare in their results, by role: a list of maps with C(namespace), C(service), C(port), and optionally C(path) and C(scheme)."
      - C(service) is a Kubernetes Service, and C(port) the number of its pods' port. The Service itself need not have this port.
      - Playbooks find them in C(slipway.owned.metrics).
    type: dict
    default: {}
  sleeps:
    description: Whether the environment may sleep. Then no alert fires while it does, except for heartbeats.
    type: bool
    default: false
    version_added: 0.1.0
  backups:
    description: Seconds for C(rpo) and C(drill), as in C(objectives) of the role backup. Unless it is empty, there are alerts on backups and drills.
    type: dict
    default: {}
    version_added: 0.1.0
  kubeconfig:
    description:
      - Kubeconfig of the cluster, to read its C(ServiceMonitor) and C(PodMonitor) objects if it has these kinds. They become targets, too; new ones at the next
        run.
      - Endpoints with credentials are ignored, with a warning, because victoria-metrics may not read secrets.
    type: path
  hostnames:
    description: Public host names to probe through the gateway. A status below 500 counts as a success, because an API may have no page at C(/).
    type: list
    elements: str
    default: []
  routes:
    description: C(routes) of the role ingress. A host whose path C(/) takes gRPC is probed with a call.
    type: list
    elements: dict
    default: []
    version_added: 0.1.0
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
    version_added: 0.1.0
  receivers:
    description:
      - Receivers of alerts. A warning names each severity that none takes. The environment V(local) needs none, unless a service has an alert that pages.
      - Resolved alerts are reported, too. Alerts that are not resolved are repeated every four hours (V(page)) or every day (V(ticket)).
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
        version_added: 0.1.0
      severities:
        description: "Alerts that it gets: V(page) for those with the label C(severity) V(page) or V(critical), V(ticket) for all others."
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
        description: Address of a webhook, without credentials. For V(pagerduty), the address of its API, if it is not the public one.
        type: str
      url_secret:
        description:
          - Name of the secret with the address of a webhook, also one of Slack, instead of O(receivers[].url).
          - Use it if the address is the credential, as for many heartbeats. Each reader of the cluster sees a C(url).
        type: str
        version_added: 0.1.0
      url_file:
        description: File on the controller with this address, instead of O(receivers[].url_secret).
        type: path
        version_added: 0.1.0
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
          - Name of the secret with the webhook's bearer token, the password of O(receivers[].username), or PagerDuty's routing key.
          - The module does not read the secret. It returns RV(secrets), which lists where to mount each.
        type: str
      secret_file:
        description: File on the controller with this secret, instead of O(receivers[].secret).
        type: path
  monitoring_namespace:
    description: Namespace of the observability parts.
    type: str
    default: observability
  watched:
    description: Namespaces to observe besides those of the observability parts, in a cluster that others use, too. If empty, all are observed.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
  verify_kubelets:
    description: Whether the cluster's CA must have signed the certificates of the kubelets.
    type: bool
    default: false
    version_added: 0.1.0
  sample_limit:
    description:
      - Samples that a target of a service may return at a time. If there are more, all are refused and an alert fires. New series are dropped when a target has
        created four times as many within a day.
    type: int
    default: 5000
  metrics_server:
    description: Facts that decide RV(metrics_server), besides O(services) and the cluster of O(kubeconfig).
    type: dict
    suboptions:
      source:
        description: Folder from which M(slipway.platform.go_program) compiles metrics-server, to look for the program in the cache.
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
    description: A team's own Prometheus operator, for which to return RV(objects). RV(targets) are then those of its Prometheus.
    type: dict
    version_added: 0.1.0
    suboptions:
      labels: {description: Labels of the monitors and rules., type: dict, default: {}}
      programs: {description: Programs of the role observability that run., type: list, elements: str, default: [objects]}
      grafana:
        description: Place and labels of the ConfigMaps with dashboards. If omitted, there are none.
        type: dict
        suboptions:
          namespace: {description: "Namespace that Grafana's sidecar watches. If empty, O(monitoring_namespace).", type: str, default: ""}
          labels: {description: Labels that the sidecar looks for., type: dict, default: {grafana_dashboard: "1"}}
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only computes.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Compute the configuration of metrics and alerts
  slipway.platform.observability_config:
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
    services: "{{ score.services }}"
    metrics: "{{ slipway.owned.metrics }}"
    receivers:
      - {name: on-call, type: webhook, url: "https://alerts.example.org/hook", secret: alerts-token}
      - {name: watcher, type: webhook, url: "https://watcher.example.org/ping", heartbeat: true}
  register: configuration
"""

RETURN = r"""
alerts_off:
  description: Names of the built-in alerts that are switched off.
  returned: success
  type: list
  elements: str
scrape:
  description: File for the option C(-promscrape.config) of victoria-metrics.
  returned: success
  type: dict
  sample: {global: {scrape_interval: 15s}, scrape_configs: [{job_name: services, kubernetes_sd_configs: [{role: pod}]}]}
rules:
  description: Files with rules in the format of Prometheus, by file name.
  returned: success
  type: dict
  sample: {objectives.rules.yml: {groups: [{name: objectives-hello, rules: [{record: "service:requests:rate5m", expr: "sum by (service) (...)"}]}]}}
rule_files:
  description: The same files as texts for vmalert. M(slipway.platform.service_rules_info) lets vmalert check those of the services.
  returned: success
  type: dict
  sample: {objectives.rules.yml: "groups:\n- name: objectives-hello\n"}
dashboards:
  description: Files for the folder C(-vmui.customDashboardsPath) of victoria-metrics, by file name. Write each as JSON.
  returned: success
  type: dict
  sample: {services.json: {title: Services, rows: [{title: Requests, panels: [{title: Rate, expr: ["sum(rate(http_requests_total[5m]))"]}]}]}}
grafana:
  description: The same dashboards for import into a Grafana of your own, and those that teams keep in its format, by file name.
  returned: success
  type: dict
  sample: {services.json: {title: Services, uid: slipway-services, panels: []}}
start_page:
  description: The queries, expected services, runbooks and style of the start page, as texts by file name.
  returned: success
  type: dict
  sample: {start.json: '{"environment":"local"}'}
  version_added: 0.1.0
alertmanager:
  description: Alertmanager's configuration file. Empty without O(receivers).
  returned: success
  type: dict
  sample: {route: {receiver: nobody, routes: []}, receivers: [{name: nobody}]}
secrets:
  description:
    - Secrets that Alertmanager reads. Mount each at C(path).
    - The source is C(secret), the name of a secret, or C(file), a file on the controller. The other one is empty.
  returned: success
  type: list
  elements: dict
  sample: [{path: /etc/alertmanager/secrets/on-call, secret: alerts-token, file: ""}]
secret_files:
  description: The secrets that are files on the controller, as M(slipway.platform.k8s_apply) takes them.
  returned: success
  type: list
  elements: dict
  sample: [{name: receiver-on-call, key: on-call, path: /srv/token}]
targets:
  description:
    - "Targets that must be up: the result of C(query) must be at least C(least)."
    - C(port) is the port of the pods that victoria-metrics must reach, for network policies. It is 0 if the pods name it in an annotation.
    - C(namespace) is empty for nodes.
    - C(stage) is the stage of the run after which the targets exist, V(provision) or V(deploy).
  returned: success
  type: list
  elements: dict
  sample:
    - {job: hello, namespace: hello, port: 9090, least: 2, stage: deploy, query: 'count(up{job="hello",namespace="hello",instance=~".+:9090"} == 1)'}
metrics_server:
  description:
    - Whether to run metrics-server. Always true without O(metrics_server).
    - True if the cluster has it already, if a service or the cluster has an autoscaler, with the profile V(full), if Kubernetes was compiled, or if the cache
      has the program when monitoring is first installed. False if another program serves resource metrics.
  returned: success
  type: bool
  sample: true
objects:
  description: PodMonitors, ServiceMonitors, PrometheusRules and ConfigMaps for O(stack); empty without it.
  returned: success
  type: list
  elements: dict
  version_added: 0.1.0
  sample: [{apiVersion: monitoring.coreos.com/v1, kind: PrometheusRule, metadata: {name: slipway-dev-platform-1f0c2a9e}, spec: {groups: []}}]
problems:
  description: Problems that were found in the team's own files, in reading order.
  returned: failure because of such a file
  type: list
  elements: dict
  sample:
    - {file: /srv/hello/observability/orders.rules.yml, line: 4, column: 9, path: "groups[0].rules[0].epxr", message: unknown key, hint: "did you mean `expr`?"}
"""
