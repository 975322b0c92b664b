# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/observability/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: observability_stack_info
short_description: (internal) Check that a team's Prometheus, Loki and tracing can be used
version_added: 0.1.0
description:
  - Fails with all obstacles at once, such as an address that does not answer, wrong credentials, or a Prometheus that would not pick up Slipway's monitors.
  - Sends Loki and the OTLP address a request without data, and Prometheus each expression in the rules of the services.
  - Reaches an address of the form V(http://<service>.<namespace>.svc:<port>) by forwarding a port.
author: Slipway maintainers (@slipway)
options:
  kubeconfig:
    description: Path of the kubeconfig. If the file does not exist, as in check mode before a first run, only the options are checked.
    type: path
  namespace:
    description: Namespace of the monitors, the rules, and Slipway's programs.
    type: str
    default: observability
  store_namespace:
    description: Namespace of the secret store.
    type: str
    default: slipway-secrets
  secret_files:
    description: Files by the name of a secret. If such a file exists, it has a value that the secret store does not
      have yet.
    type: dict
    default: {}
  services:
    description: Services by name, as M(slipway.platform.score_info) returns them.
    type: dict
    default: {}
  prometheus:
    description: Server with Prometheus' API for queries.
    type: dict
    suboptions:
      url: &url {description: Address without the path of the API., type: str}
      username: &username {description: User for basic authentication., type: str}
      header: &header {description: "Header that carries the secret, such as V(Api-Key).", type: str}
      tenant: &tenant {description: Value of the header C(X-Scope-OrgID)., type: str}
      secret: &secret {description: "Name of the secret in the secret store with the password, the header's value, or else a bearer token.", type: str}
      secret_file: &secret_file {description: Private file on the controller with this secret instead., type: path}
      ca_file: &ca_file {description: CAs to trust besides the public ones., type: path}
      namespace: {description: Namespace of Prometheus' pods. Network policies let it read the metrics., type: str, default: monitoring}
      labels: {description: "Labels for monitors and rules. If omitted, those that the Prometheus object in its namespace selects.", type: dict}
  loki:
    description: Loki, which gets the logs of the containers.
    type: dict
    suboptions: &address {url: *url, username: *username, header: *header, tenant: *tenant, secret: *secret, secret_file: *secret_file, ca_file: *ca_file}
  otlp:
    description: Receiver of OTLP over HTTP, which gets the traces.
    type: dict
    suboptions: *address
  jaeger:
    description: Server with Jaeger's API for queries, where these traces can be found.
    type: dict
    suboptions: *address
  grafana:
    description: Place and labels of the ConfigMaps with dashboards.
    type: dict
    suboptions:
      namespace: {description: "Namespace that Grafana's sidecar watches. If empty, that of the monitors.", type: str, default: ""}
      labels: {description: Labels that the sidecar looks for., type: dict, default: {grafana_dashboard: "1"}}
  targets:
    description: Targets as M(slipway.platform.observability_config) returns them. If given, the module only waits until Prometheus reads them.
    type: list
    elements: dict
  timeout:
    description: Seconds to wait for O(targets).
    type: int
    default: 300
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Check the company's monitoring
  slipway.platform.observability_stack_info:
    kubeconfig: ~/.kube/config
    prometheus: {url: "http://prometheus-operated.monitoring.svc:9090"}
    loki: {url: "https://logs.example.org", username: shop, secret: loki}
"""

RETURN = r"""
addresses:
  description: The servers by name, with the place of their secrets in the cluster and their CAs in PEM.
  returned: success
  type: dict
  sample: {prometheus: {url: "https://metrics.example.org", setting: observability_prometheus, username: "", header: "", secret: {}, tenant: "", ca: ""}}
copies:
  description: Secrets that the programs need, each from the secret C(stored) of the secret store or from a C(path).
  returned: success
  type: list
  elements: dict
  sample: [{namespace: observability-agents, name: loki-access, key: secret, stored: loki, path: ""}]
programs:
  description: Programs of the role observability that must run.
  returned: success
  type: list
  elements: str
  sample: [objects, log-agent]
labels:
  description: Labels for monitors and rules.
  returned: success
  type: dict
  sample: {release: kube-prometheus-stack}
"""
