# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The 40 items: 26 for running a service in production, and 14 for the cluster around it."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Item:
    """``key``: the name in waivers and statements. ``fix``: the next step if no judge knows a closer one.

    ``attestable``: the answer may lie outside the cluster, so a person can state it. ``same_as``: the key of the item that both lists have.
    """

    number: int
    key: str
    group: str
    title: str
    fix: str = ""
    attestable: bool = False
    same_as: str = ""


_SECURITY, _RELIABILITY, _OBSERVABILITY, _DELIVERY, _INFRASTRUCTURE, _CLUSTER = (
    "Security",
    "Reliability",
    "Observability",
    "Delivery",
    "Infrastructure",
    "Cluster",
)

ITEMS = (
    Item(1, "pod-security", _SECURITY, "Unsafe pods are refused", "label each namespace pod-security.kubernetes.io/enforce=restricted"),
    Item(2, "network-policies", _SECURITY, "Only allowed connections pass", "add a NetworkPolicy with podSelector: {} and policyTypes: [Ingress, Egress]"),
    Item(3, "rbac", _SECURITY, "Workloads have their own accounts, with few rights", "give each workload a ServiceAccount, and set serviceAccountName"),
    Item(4, "secrets-outside", _SECURITY, "Credentials stay out of manifests", "keep credentials in a secret store, and refer to them by name"),
    Item(5, "images-scanned", _SECURITY, "Running images are scanned", "run `playbooks/scan.yml`", True),
    Item(6, "images-signed", _SECURITY, "Images are signed and verified", "sign each image, and admit only verified digests", True),
    Item(7, "resources", _RELIABILITY, "Containers have requests and limits", "set resources.requests and resources.limits.memory"),
    Item(8, "health-checks", _RELIABILITY, "Containers have health checks", "add a readinessProbe and a livenessProbe"),
    Item(9, "autoscaling", _RELIABILITY, "Services scale with their load", "add a HorizontalPodAutoscaler"),
    Item(10, "disruption-budgets", _RELIABILITY, "Services outlast the drain of a node", "run two replicas, with a PodDisruptionBudget"),
    Item(11, "zones", _RELIABILITY, "Nodes and pods are spread over zones", "add nodes in a second zone, and topologySpreadConstraints"),
    Item(12, "backups", _RELIABILITY, "Data is backed up", "schedule backups, and restore one", True),
    Item(13, "logs", _OBSERVABILITY, "Logs are collected in one place", "run a log agent on each node", True),
    Item(14, "metrics", _OBSERVABILITY, "Metrics are collected", "run Prometheus, or the agent of a hosted service", True),
    Item(15, "dashboards", _OBSERVABILITY, "Dashboards show the services", "add a dashboard for each service", True),
    Item(16, "alerts", _OBSERVABILITY, "Alerts reach a person", "add alert rules and a receiver", True),
    Item(17, "on-call", _OBSERVABILITY, "Somebody is on call", "agree on a rotation", True),
    Item(18, "tests", _DELIVERY, "The pipeline tests each build", "run the tests in the pipeline", True),
    Item(19, "pipeline-scan", _DELIVERY, "The pipeline scans each image", "scan each build, and stop it on findings", True),
    Item(20, "immutable-images", _DELIVERY, "The names of images never move", "name each image by its digest"),
    Item(21, "rollback", _DELIVERY, "A failed release is rolled back by itself", "release with a tool that rolls back on failure", True),
    Item(22, "approval", _DELIVERY, "A release needs an approval", "require an approval for production", True),
    Item(23, "as-code", _INFRASTRUCTURE, "All infrastructure is code", "describe the cluster and its resources in a repository", True),
    Item(24, "environments", _INFRASTRUCTURE, "Changes pass other environments first", "add an environment before production", True),
    Item(25, "recovery-plan", _INFRASTRUCTURE, "There is a plan for disasters", "write down how to rebuild the environment, and rehearse it", True),
    Item(26, "recovery-goals", _INFRASTRUCTURE, "RTO and RPO are set and met", "set both goals, and measure them in a drill", True),
    Item(27, "build-pipeline", _CLUSTER, "A pipeline builds images from commits", "build in a pipeline that records the commit of each image", True),
    Item(28, "deploy-pipeline", _CLUSTER, "A pipeline delivers to the cluster", "apply manifests from a pipeline, Flux or Argo CD", True),
    Item(29, "registry", _CLUSTER, "A registry with logins keeps the images", "keep the images in a registry that asks for credentials", True),
    Item(30, "monitoring", _CLUSTER, "The cluster has monitoring", same_as="metrics"),
    Item(31, "storage", _CLUSTER, "Storage outlives pods", "install a storage driver, and keep data in PersistentVolumeClaims"),
    Item(32, "secret-store", _CLUSTER, "A secret store manages the secrets", "fill Secrets from a secret store, such as AWS Secrets Manager or Vault", True),
    Item(33, "ingress", _CLUSTER, "Requests enter at one point, over HTTPS", "run a Gateway or an ingress controller, with a certificate"),
    Item(34, "api-gateway", _CLUSTER, "A gateway routes, limits and authenticates requests", "put logins or rate limits in front of the routes", True),
    Item(35, "service-mesh", _CLUSTER, "A mesh protects calls between services", "set slipway_mesh: istio, or add the services to another mesh"),
    Item(
        36, "catalogue", _CLUSTER, "Services get their dependencies by declaration", "offer databases and queues as resources that a service can ask for", True
    ),
    Item(37, "network-plugin", _CLUSTER, "The cluster has network policies", same_as="network-policies"),
    Item(38, "single-sign-on", _CLUSTER, "People reach the cluster by the company's login", "connect the API server to your identity provider", True),
    Item(39, "image-scanning", _CLUSTER, "The cluster's images are scanned", same_as="images-scanned"),
    Item(40, "log-aggregation", _CLUSTER, "The cluster's logs can be searched", same_as="logs"),
)

BY_KEY = {item.key: item for item in ITEMS}
