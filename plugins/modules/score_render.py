# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/score/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: score_render
short_description: Render the score.yaml files of services to Kubernetes manifests
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Generates manifests from each service's C(score.yaml), its image, its bindings and the settings of the environment. It writes nothing, and contacts a
    cluster only for O(existing). The same input always gives the same manifests in the same order.
  - Generates, for each service, a ServiceAccount without token, NetworkPolicies, ConfigMaps named by their contents, a Service, the migration Job, a
    Deployment, an autoscaler, a disruption budget and HTTPRoutes, as far as C(score.yaml) requires them.
  - Pods comply with the Pod Security Standard C(restricted), are spread over zones, and are replaced by a rolling update when configuration or a secret
    changes.
  - Manifests never contain the value of a secret. They refer to secrets by name, and mount them according to the Service Binding specification 1.0 at
    C(/bindings/<resource>).
options:
  environment:
    description: Name of the environment, used as a label of the namespace.
    type: str
    required: true
  images:
    description:
      - Image of each service that is built from source, by service name.
      - Each image is either a reference by digest, or a dictionary with V(reference) and V(tag), like the entries of RV(ignore:image_result.images) of the
        image role. With their V(migration), a migration that names its files runs only if its inputs have changed.
    type: dict
    required: true
  bindings:
    description:
      - Unchanged results of the roles that create databases and caches (C(postgres_result), C(redis_result)).
      - The module reads V(host), V(port), V(namespace), V(pod_labels), V(cidrs) and V(bindings) of each. V(bindings) is a list of dictionaries with
        V(service), V(resource), V(secret) and V(version). Other keys are ignored.
      - For a database or cache outside the cluster, V(cidrs) replaces V(namespace) and V(pod_labels).
    type: list
    elements: dict
    default: []
  secrets:
    description:
      - Secrets that the secrets role delivered (C(secrets_result.delivered)), a list of dictionaries with V(service), V(resource), V(secret) and V(version).
      - Provides the resources of type C(secret). Its versions take precedence over those of O(bindings).
    type: list
    elements: dict
    default: []
  gateway:
    description:
      - Unchanged result of the ingress role (C(ingress_result)). Required if a service has a route.
      - The module reads V(gateway) with V(name), V(namespace) and V(section) (default V(https)), V(https_port), and V(namespace) and V(pod_labels) of the
        pods that forward the traffic. If no pods do, V(cidrs) contains the networks that the traffic comes from.
    type: dict
  telemetry:
    description:
      - Address for traces, metrics and logs of OpenTelemetry, as the observability role returns it (C(observability_result.otlp)).
      - If set, containers that are built from source get C(OTEL_EXPORTER_OTLP_ENDPOINT), C(OTEL_EXPORTER_OTLP_PROTOCOL), C(OTEL_SERVICE_NAME) and
        C(OTEL_RESOURCE_ATTRIBUTES), unless C(score.yaml) sets them, and NetworkPolicies allow the connection.
      - The module reads V(endpoint), V(port), V(namespace) and V(pod_labels).
    type: dict
  settings:
    description: Settings for all services of the environment.
    type: dict
    suboptions:
      domain:
        description: Parent domain for services that do not define a host name.
        type: str
        default: localhost
      part_of:
        description: Value of the label C(app.kubernetes.io/part-of). Defaults to the namespace.
        type: str
      replicas:
        description: Number of pods for services whose number is set neither in the inventory nor in C(score.yaml).
        type: int
        default: 2
      requests:
        description: Default resource requests of a container.
        type: dict
        default: {cpu: "50m", memory: "64Mi"}
      limits:
        description: Default resource limits of a container. If C(score.yaml) requests more, the limit is raised to that request.
        type: dict
        default: {cpu: "1", memory: "256Mi"}
      log_storage:
        description: >-
          Room on the node's disk for the logs of a container, such as V(1Gi). Each container without a limit of C(ephemeral-storage) gets this plus the sizes
          of its pod's temporary folders. If empty, it gets none.
        type: str
        default: ""
        version_added: 0.1.0
      pull_secret:
        description: Name of the Secret with the credentials for pulling images. Empty if the nodes need none.
        type: str
        default: registry-pull
      user:
        description: User and group id of all containers, unless C(score.yaml) sets another.
        type: int
        default: 65532
      storage_class:
        description: StorageClass of persistent volumes. Defaults to the default class of the cluster.
        type: str
      shared_storage_class:
        description: StorageClass of volumes of the class V(shared), which pods on several nodes can write to. Without it, such volumes are an error.
        type: str
      zone_spread:
        description:
          - Whether spreading pods over zones is required for scheduling them, or only preferred.
          - With V(required), pods are not scheduled at all on a cluster whose nodes have no label C(topology.kubernetes.io/zone).
        type: str
        choices: [required, preferred]
        default: required
      min_zones:
        description:
          - With O(settings.zone_spread=required), number of zones that pods of a service use at least. Pods wait until there are nodes in so many zones.
          - For clusters that start nodes when pods wait. Kubernetes only knows zones that have nodes, so it would place all pods in the zone of the first one.
        type: int
        default: 1
      leave_seconds:
        description: Seconds for which a terminating pod continues to serve before it receives SIGTERM, so that all clients can learn that it is being removed.
        type: int
        default: 5
      route_seconds:
        description: Time limit of a request in seconds, unless the route sets another.
        type: int
        default: 30
      quota:
        description: Value of C(spec.hard) in the ResourceQuota of the namespace. If omitted, there is no quota.
        type: dict
        default: {}
      dns:
        description:
          - Addresses of DNS servers that do not run as C(kube-dns) pods, such as those on nodes of EKS Auto Mode. NetworkPolicies allow services to reach
            port 53 at these addresses, in addition to those pods.
        type: list
        elements: str
        default: []
      aws_region:
        description: Value of E(AWS_REGION) for services with O(services[].aws_role).
        type: str
        default: ""
        version_added: 0.1.0
      scrape_namespaces:
        description: Namespaces whose pods may read a service's metrics, if its C(score.yaml) has a port with the name V(metrics).
        type: list
        elements: str
        default: [observability]
  imported:
    description: >-
      Images that C(score.yaml) names by tag, each with its reference by digest, as the image role returns them (C(image_result.imported)).
    type: dict
    default: {}
  existing:
    description:
      - Place of the volumes that exist already. It is read only if a volume has an C(id).
      - Volumes with the same C(id) are one, but a service that has its own keeps it. Without this option, the module assumes that none exists.
    type: dict
    version_added: 0.1.0
    suboptions:
      kubeconfig:
        description: Kubeconfig of the cluster.
        type: path
      tree:
        description: Folder of the environment in a GitOps repository that M(slipway.platform.manifest_tree) writes.
          Once it has manifests, it replaces the cluster.
        type: path
  mesh:
    description: Puts the pods into Istio's ambient mesh, and adds an AuthorizationPolicy for each rule of the NetworkPolicies.
    type: dict
    version_added: 0.1.0
    suboptions:
      mode:
        description: With V(permissive), the policies refuse nothing yet. With V(disable), the pods also stay outside the mesh.
        type: str
        choices: [strict, permissive, disable]
        default: strict
      members:
        description: >-
          ServiceAccount of the gateway and of the reader of metrics, by their namespaces, if they are in the mesh. Other callers may send plain text to
          the ports that are open to them.
        type: dict
        default: {}
  restoring:
    description: Whether the run brings back what has run before, as a rollback does. Dangers that no waiver names then only warn.
    type: bool
    default: false
    version_added: 0.2.0
  stand_ins:
    description: Whether to write V(not-yet-provisioned) for a missing binding, gateway, login or storage class, instead of failing. Only for previews.
    type: bool
    default: false
  namespace_objects:
    description:
      - Whether to add the Namespace (Pod Security C(restricted)), its LimitRange, its ResourceQuota and a NetworkPolicy that denies all traffic by default.
    type: bool
    default: true
requirements:
  - jsonschema >= 4.25
extends_documentation_fragment:
  - slipway.platform.score
  - slipway.platform.patches
  - slipway.platform.controller
"""

EXAMPLES = r"""
- name: Render the services of this environment
  slipway.platform.score_render:
    services: "{{ slipway_services }}"
    project_dir: "{{ slipway_project_dir }}"
    environment: "{{ slipway_environment }}"
    namespace: "{{ slipway_namespace }}"
    images: "{{ image_result.images }}"
    bindings: "{{ [postgres_result, redis_result] }}"
    secrets: "{{ secrets_result.delivered }}"
    gateway: "{{ ingress_result }}"
    settings:
      replicas: 2
  register: rendered

- name: Apply the manifests as one release
  slipway.platform.release:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: "{{ slipway_namespace }}"
    namespace: "{{ slipway_namespace }}"
    definitions: "{{ rendered.definitions }}"
"""

RETURN = r"""
definitions:
  description: Manifests, starting with those of the namespace, followed by those of each service in alphabetical order.
  returned: success
  type: list
  elements: dict
services:
  description: Image, configuration and secret versions that identify the release of each service, and its URLs. C(shared_hosts) is for O(released).
    The URL of a route for gRPC has the scheme C(grpcs).
  returned: success
  type: dict
  sample:
    hello:
      image: localhost:5001/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213
      config_hash: 5c1a64d3f0e2b798
      needs: 9d4b7c0e1a2f3b58
      secret_versions: {hello-cache: 8f2e, hello-db: 41aa}
      replicas: 2
      url: https://hello.localhost:8443/
      urls: ["https://hello.localhost:8443/"]
volumes:
  description: The persistent volumes of each service, with C(name), C(namespace), C(claim), C(service) and C(resource).
  returned: success
  type: list
  elements: dict
strategies:
  description: Services that get a new version step by step or with tests, with their settings, for O(slipway.platform.rollout#module:strategies).
  returned: success
  type: list
  elements: dict
warnings:
  description: Warnings, for example about volumes that stay apart although they have the same id. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""
