# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create ServiceAccount, Deployment and Service of a service."""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import VERSION
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import SECRET_VERSIONS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import H2C, LOGIN_PORT_NAME
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import asked, aws_access, configuration, login, pod
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.configuration import Configuration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import ANNOTATION, Context, Manifest, digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN_PORT

# Detects pods that crash right after their first response. No more time is needed: the old pod serves until the gateway knows the new one (leave_seconds).
MIN_READY_SECONDS = 1
# Without a probe, nothing tells that a program has started. It may load for some seconds before it fails.
SETTLE_SECONDS = 15
PROGRESS_SECONDS = 300
REVISIONS = 3


def service_account(context: Context) -> Manifest:
    return {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": context.metadata(context.name), "automountServiceAccountToken": False}


def deployment(context: Context, configurations: Mapping[str, Configuration]) -> Manifest:
    """Create the Deployment. Old pods stay until their successors are ready, unless a volume that only one pod can use forbids it."""
    metadata = context.metadata(context.name, annotations={**context.workload.annotations, **asked.annotation(context)})
    rolling: Manifest = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": _surge(context), "maxUnavailable": 0}}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        # The version is not a label of pods: a new tag for the same image must not replace them.
        "metadata": metadata | ({"labels": {**metadata["labels"], VERSION: context.image.version}} if context.image else {}),
        "spec": {
            "minReadySeconds": settle_seconds(context),
            "progressDeadlineSeconds": PROGRESS_SECONDS,
            **({} if context.autoscaling else {"replicas": context.replicas}),
            "revisionHistoryLimit": REVISIONS,
            "selector": {"matchLabels": context.selector()},
            "strategy": {"type": "Recreate"} if context.exclusive else rolling,
            "template": {
                "metadata": {"annotations": pod_annotations(context, configurations), "labels": context.labels()},
                "spec": pod.spec(context, configurations),
            },
        },
    }


def pod_annotations(context: Context, configurations: Mapping[str, Configuration]) -> dict[str, str]:
    """Return the workload's annotations, and those that trigger a rollout: configuration hash and versions of Secrets."""
    versions = configuration.secret_versions(context)
    ours = {f"{ANNOTATION}/config-hash": config_hash(configurations)}
    if versions:
        ours[SECRET_VERSIONS] = ",".join(f"{name}={version}" for name, version in sorted(versions.items()))
    return {**context.workload.annotations, **ours, **aws_access.pod_annotations(context)}


def config_hash(configurations: Mapping[str, Configuration]) -> str:
    """Hash the names of the ConfigMaps, which contain hashes of their content."""
    return digest(sorted(item["metadata"]["name"] for config in configurations.values() for item in config.config_maps), 16)


def settle_seconds(context: Context) -> int:
    """Return how long a new pod must stay up before it counts. This is no part of the pod's template, so a change restarts nothing."""
    workload = context.workload
    if workload.settle_seconds is not None:
        return workload.settle_seconds
    return MIN_READY_SECONDS if workload.main.readiness or workload.main.liveness or workload.startup else SETTLE_SECONDS


def _surge(context: Context) -> int | str:
    """Replace two pods at a time, so that the usual two or three pods do not wait for each other, or a quarter of many.

    Behind a load balancer outside the cluster, always replace a quarter, which is one of two or three: its targets must never all be new.
    """
    return 2 if context.replicas <= 8 and not context.balanced else "25%"


def service(context: Context) -> Manifest | None:
    """Create the Service. Return None for a workload without ports."""
    if not context.workload.ports:
        return None
    ports = [
        {"name": port.name, "port": port.number, "protocol": port.protocol, "targetPort": port.target}
        | ({"appProtocol": H2C} if context.speaks_grpc(port) else {})
        for port in context.workload.ports
    ]
    if login.guard(context):
        ports.append({"name": LOGIN_PORT_NAME, "port": LOGIN_PORT, "protocol": "TCP", "targetPort": LOGIN_PORT})
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": context.metadata(context.name),
        "spec": {"ports": ports, "selector": context.selector(), "type": "ClusterIP"},
    }
