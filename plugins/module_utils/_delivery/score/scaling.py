# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine the number of pods, and how many may be unavailable."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest

DOWN_SECONDS = 300


def autoscaler(context: Context) -> Manifest | None:
    """Create a HorizontalPodAutoscaler by CPU. It then manages the number of replicas alone."""
    scaling = context.autoscaling
    if scaling is None:
        return None
    return {
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": context.metadata(context.name),
        "spec": {
            "behavior": {"scaleDown": {"stabilizationWindowSeconds": DOWN_SECONDS}},
            "maxReplicas": scaling.high,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": scaling.cpu}}}],
            "minReplicas": context.replicas,
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": context.name},
        },
    }


def disruption_budget(context: Context, name: str, replicas: int) -> Manifest | None:
    """Permit the eviction of one pod at a time. With a single pod, create no budget.

    A budget for a single pod would block every drain of its node. Pods that are not ready may always be evicted: they serve no requests, and a
    broken release must not block a node either.
    """
    if replicas < 2:
        return None
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": context.metadata(name),
        "spec": {"maxUnavailable": 1, "selector": {"matchLabels": context.selector()}, "unhealthyPodEvictionPolicy": "AlwaysAllow"},
    }
