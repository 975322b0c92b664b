---
# The options of the private step in observability_stack_info.py.
description:
  - Fails with all obstacles at once, such as an address that does not answer, wrong credentials, or a Prometheus that
    would not pick up Slipway's monitors.
  - Sends Loki and the OTLP address a request without data, and Prometheus each expression in the rules of the services.
  - Reaches an address of the form V(http://<service>.<namespace>.svc:<port>) by forwarding a port.
check_mode: Only reads.
options:
  kubeconfig:
    description: >-
      Path of the kubeconfig. If the file does not exist, as in check mode before a first run, only the options are
      checked.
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
      secret: &secret
        description: >-
          Name of the secret in the secret store with the password, the header's value, or else a bearer token.
        type: str
      secret_file: &secret_file {description: Private file on the controller with this secret instead., type: path}
      ca_file: &ca_file {description: CAs to trust besides the public ones., type: path}
      namespace:
        description: Namespace of Prometheus' pods. Network policies let it read the metrics.
        type: str
        default: monitoring
      labels:
        description: >-
          Labels for monitors and rules. If omitted, those that the Prometheus object in its namespace selects.
        type: dict
  loki:
    description: Loki, which gets the logs of the containers.
    type: dict
    suboptions: &address
      url: *url
      username: *username
      header: *header
      tenant: *tenant
      secret: *secret
      secret_file: *secret_file
      ca_file: *ca_file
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
      namespace:
        description: Namespace that Grafana's sidecar watches. If empty, that of the monitors.
        type: str
        default: ""
      labels: {description: Labels that the sidecar looks for., type: dict, default: {grafana_dashboard: "1"}}
  targets:
    description: >-
      Targets as C(observability_config) returns them. If given, the step only waits until Prometheus reads them.
    type: list
    elements: dict
  timeout:
    description: Seconds to wait for O(targets).
    type: int
    default: 300
