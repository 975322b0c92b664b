---
# The options of the private step in cloudwatch_config.py.
description:
  - Converts the alerts of C(observability_config) into PromQL alarms of CloudWatch. It writes nothing and does not
    contact AWS.
  - Alerts on Kubernetes' objects need the EKS add-on C(amazon-cloudwatch-observability).
  - Alerts on SLOs use the metrics of the Application Load Balancer. These do not say which service a target group
    belongs to, so every target group gets
    the limits of the strictest SLO.
check_mode: Only computes.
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
  certificate:
    description: ARN of the load balancer's certificate in ACM. If empty, there are no alarms on its end.
    type: str
    default: ""
  database:
    description: Result of the role C(postgres). If it describes an RDS instance, there are alarms on that.
    type: dict
    default: {}
  backups:
    description: >-
      C(objectives) of the result of the role C(backup). Unless it is empty, there are alarms on backups and drills.
    type: dict
    default: {}
  load_balancer:
    description: ARN of the Application Load Balancer of the services. If empty, there are no alarms on SLOs.
    type: str
    default: ""
  services:
    description: >-
      The services, as M(slipway.platform.score_info) returns them in RV(slipway.platform.score_info#module:services).
    type: dict
    default: {}
  alerts:
    description:
      - Changes of built-in alerts, by their names. V(false) switches one off.
      - In a map, C(for) sets how long its condition must last, and C(severity) is V(page) or V(ticket).
    type: dict
    default: {}
  receivers:
    description: >-
      Receivers of alerts, as C(observability_config) takes them. The other options of its receivers are refused here.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the receiver, of a-z, 0-9 and -.
        type: str
        required: true
      type:
        description: >-
          Kind of the receiver. SNS can't send to V(pagerduty). V(webhook) gets its own format, and must confirm the
          subscription.
        type: str
        required: true
        choices: [webhook, email, pagerduty]
      format:
        description: Format of a V(webhook). SNS can't send any but its own.
        type: str
        choices: [slack]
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
      url_file:
        description: Refused, like O(receivers[].url_secret).
        type: path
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
