# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the objects that a namespace needs before its services: Pod Security, default resources, and a closed network."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ENVIRONMENT, MANAGED, PART_OF
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import network, quantity
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Settings

PROFILE = "restricted"
# With these labels, a new pod becomes ready only when the load balancer reaches it. The first is for EKS Auto Mode, the second for the AWS Load Balancer
# Controller: https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/deploy/pod_readiness_gate/
BALANCED = {"eks.amazonaws.com/pod-readiness-gate-inject": "enabled", "elbv2.k8s.aws/pod-readiness-gate-inject": "enabled"}


def definitions(settings: Settings, balanced: bool) -> list[Manifest]:
    """Create Namespace, LimitRange, ResourceQuota (if configured) and the policy that denies all connections.

    ``balanced``: whether a load balancer outside the cluster sends requests to some of the pods.
    """
    labels = {MANAGED: "slipway", PART_OF: settings.part_of}
    found = [_namespace(settings, labels | (BALANCED if balanced else {})), _limit_range(settings, labels)]
    if settings.quota:
        hard = {name: str(value) for name, value in sorted(settings.quota.items())}
        found.append({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": _metadata("services", settings, labels), "spec": {"hard": hard}})
    return [*found, network.default_deny(settings.namespace, labels)]


def _metadata(name: str, settings: Settings, labels: dict[str, str]) -> Manifest:
    return {"name": name, "namespace": settings.namespace, "labels": labels}


def _namespace(settings: Settings, labels: dict[str, str]) -> Manifest:
    security = {f"pod-security.kubernetes.io/{mode}": PROFILE for mode in ("audit", "enforce", "warn")}
    environment = {ENVIRONMENT: settings.environment}
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": settings.namespace, "labels": {**labels, **security, **environment}}}


def _limit_range(settings: Settings, labels: dict[str, str]) -> Manifest:
    """Set defaults for foreign pods, for example for debugging. Slipway's own pods always specify their resources."""
    bounds = {
        "default": {name: quantity.kubernetes(value) for name, value in sorted(settings.limits.items())},
        "defaultRequest": {name: quantity.kubernetes(value) for name, value in sorted(settings.requests.items())},
        "type": "Container",
    }
    return {"apiVersion": "v1", "kind": "LimitRange", "metadata": _metadata("defaults", settings, labels), "spec": {"limits": [bounds]}}
