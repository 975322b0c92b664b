# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/observability/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: cloudwatch_config
short_description: (internal) Compute the alarms, dashboards and notices of an environment on AWS
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Converts the alerts of M(slipway.platform.observability_config) into PromQL alarms of CloudWatch. It writes nothing and does not contact AWS.
  - Alerts on Kubernetes' objects need the EKS add-on C(amazon-cloudwatch-observability).
  - Alerts on SLOs use the metrics of the Application Load Balancer. These do not say which service a target group
    belongs to, so every target group gets
    the limits of the strictest SLO.
options:
  cluster:
    description: Name of the EKS cluster.
    type: str
    required: true
  namespaces:
    description: Namespaces of the environment. Needed only if other environments are on the same cluster.
    type: list
    elements: str
    default: []
  namespace:
    description: Namespace of the services. If empty, there are no dashboards.
    type: str
    default: ""
    version_added: 0.1.0
  certificate:
    description: ARN of the load balancer's certificate in ACM. If empty, there are no alarms on its end.
    type: str
    default: ""
    version_added: 0.1.0
  database:
    description: Result of the role C(postgres). If it describes an RDS instance, there are alarms on that.
    type: dict
    default: {}
    version_added: 0.1.0
  backups:
    description: C(objectives) of the result of the role C(backup). Unless it is empty, there are alarms on backups and drills.
    type: dict
    default: {}
    version_added: 0.1.0
  load_balancer:
    description: ARN of the Application Load Balancer of the services. If empty, there are no alarms on SLOs.
    type: str
    default: ""
  services:
    description: The services, as M(slipway.platform.score_info) returns them in RV(slipway.platform.score_info#module:services).
    type: dict
    default: {}
  alerts:
    description:
      - Changes of built-in alerts, by their names. V(false) switches one off.
      - In a map, C(for) sets how long its condition must last, and C(severity) is V(page) or V(ticket).
    type: dict
    default: {}
    version_added: 0.1.0
  receivers:
    description: Receivers of alerts, as M(slipway.platform.observability_config) takes them. The other options of its receivers are refused here.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the receiver, of a-z, 0-9 and -.
        type: str
        required: true
      type:
        description: Kind of the receiver. SNS can't send to V(pagerduty). V(webhook) gets its own format, and must confirm the subscription.
        type: str
        required: true
        choices: [webhook, email, pagerduty]
      format:
        description: Format of a V(webhook). SNS can't send any but its own.
        type: str
        choices: [slack]
        version_added: 0.1.0
      severities:
        description: "Alerts that it gets: V(page) if somebody must act now, V(ticket) for all others."
        type: list
        elements: str
        choices: [page, ticket]
        default: [page, ticket]
      heartbeat:
        description: Refused, because CloudWatch only reports changes.
        type: bool
        default: false
      url:
        description: Address of a webhook.
        type: str
      url_secret:
        description: Refused. SNS keeps the address in the account, where no reader of the cluster sees it.
        type: str
        version_added: 0.1.0
      url_file:
        description: Refused, like O(receivers[].url_secret).
        type: path
        version_added: 0.1.0
      to:
        description: Recipient of emails.
        type: str
      from: &refused
        description: Refused, because SNS does not need it.
        type: str
      smarthost: *refused
      username: *refused
      secret: *refused
      secret_file:
        description: Refused, because SNS does not need it.
        type: path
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
- name: Compute alarms and notices
  slipway.platform.cloudwatch_config:
    cluster: orders-prod
    load_balancer: "{{ ingress_result.address.arn }}"
    services: "{{ score.services }}"
    receivers:
      - {name: on-call, type: email, to: on-call@example.org}
  register: configuration
"""

RETURN = r"""
alerts_off:
  description: Names of the built-in alerts that are switched off.
  returned: success
  type: list
  elements: str
alarms:
  description: Alarms for M(slipway.platform.cloudwatch_alarm). C(severity) is V(page) or V(ticket).
  returned: success
  type: list
  elements: dict
  sample:
    - name: PodPending
      severity: ticket
      query: kube_pod_status_phase{"@resource.k8s.cluster.name"="orders-prod",phase="Pending"} == 1
      pending: 900
      interval: 60
      description: <namespace>/<pod> does not start. See docs/runbooks/PodPending.md
dashboards:
  description: Bodies for M(slipway.platform.cloudwatch_dashboard), by service.
  returned: success
  type: dict
target_groups:
  description: The regular expression by which each dashboard selects target groups; empty for a service without a route.
  returned: success
  type: dict
  sample: {hello: "targetgroup/k8s-shop-(hello|hellorou)-.+"}
subscriptions:
  description: Subscriptions for M(slipway.platform.sns_topic), by severity.
  returned: success
  type: dict
  sample: {page: [{protocol: email, endpoint: on-call@example.org}], ticket: []}
"""
