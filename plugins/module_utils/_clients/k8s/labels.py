# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of labels, and the selectors that find the objects of a service and of its processes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

NAME = "app.kubernetes.io/name"
INSTANCE = "app.kubernetes.io/instance"
COMPONENT = "app.kubernetes.io/component"
VERSION = "app.kubernetes.io/version"
PART_OF = "app.kubernetes.io/part-of"
MANAGED = "app.kubernetes.io/managed-by"
OURS = f"{MANAGED}=slipway"
"""The selector of all that Slipway manages."""
WITH_BUSYBOX = f"{NAME} in (postgres,postgres-client)"
"""The selector of the pods whose image has BusyBox. Every environment has one."""
NAMESPACE_NAME = "kubernetes.io/metadata.name"
SERVICE_NAME = "kubernetes.io/service-name"
POD_NAME = "statefulset.kubernetes.io/pod-name"
HOSTNAME = "kubernetes.io/hostname"
ZONE = "topology.kubernetes.io/zone"
ENFORCE = "pod-security.kubernetes.io/enforce"
ENVIRONMENT = "slipway.platform/environment"
PROCESS = "slipway.platform/process"
"""The label of the objects and pods of a further process or a scheduled job, with its name."""
COMPANION = "slipway.platform/companion"
"""The label of the objects and pods of a process that runs another image than its service, such as a database."""
WITH_DATA = "with-data"
"""Its value for one with a claim, and for that claim. It must be ready before the migration starts."""
INSIDE = "inside"
"""The component of the Services and the policy by which the pods of a service reach each other."""
ASLEEP = "slipway.platform/asleep"
"""The label of the Deployment that marks a sleeping environment."""
SYNCED = "slipway.platform/synced"
"""The label of a pod into which ``watch`` copies files, so that it runs something else than its image."""
MANIFESTS_HASH = "slipway.platform/manifests-hash"
WRITTEN_IN = "slipway.platform/written-in"
"""The annotation of a workload from a team's own manifests, with the file that describes its pods."""
METRICS_PORT = "metrics"
"""The name of the port that serves a service's own metrics."""
WEB, RUN, NEXT = "web", "run", "next"
COMPONENTS = {WEB: ("service", NEXT), "migrate": ("migration",), RUN: (RUN,)}
"""The processes that score.yaml does not name, with the components of their pods."""


def selector(service: str) -> str:
    """Select the objects of a service; with "", of all. Flagger changes the name in the labels of its pods, but not the instance."""
    return f"{OURS}," + (f"{INSTANCE}={service}" if service else NAME)


def matching(labels: Mapping[str, str]) -> str:
    """Return the selector for objects with all these labels."""
    return ",".join(f"{key}={value}" for key, value in labels.items())


def of(found: Mapping[str, Any]) -> dict[str, str]:
    """Return a copy of the labels of an object or a template."""
    return dict((found.get("metadata") or {}).get("labels") or {})


def is_synced(pod: Mapping[str, Any]) -> bool:
    """Tell whether ``watch`` copies files into a pod, or into the pods of a template."""
    return SYNCED in of(pod)


def process(labels: Mapping[str, str]) -> str:
    component = labels.get(COMPONENT, "")
    return labels.get(PROCESS) or next((name for name, components in COMPONENTS.items() if component in components), component)


def template(workload: Object) -> Object:
    """Return the template of the pods of a Deployment, a StatefulSet or a CronJob."""
    found: Object = workload["spec"].get("jobTemplate", workload)["spec"]["template"]
    return found
