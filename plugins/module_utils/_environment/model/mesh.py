# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The setting ``slipway_mesh``: Istio's charts, and the pods that join the mesh."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings

MESHES = ("none", "istio")
MODES = ("strict", "permissive", "disable")
_CALLERS = {"ingress": "gateway", "observability": "metrics"}
"""The roles whose pods call the services, each with the account of these pods."""


def mistakes(settings: Settings) -> Iterator[str]:
    if settings.slipway_mesh not in MESHES:
        yield f"slipway_mesh is {printable(settings.slipway_mesh)}: write istio or none"
    if settings.slipway_mesh_mode not in MODES:
        yield f"slipway_mesh_mode is {printable(settings.slipway_mesh_mode)}: write strict, permissive or disable"


def charts(environment: Environment) -> dict[str, dict[str, Any]]:
    """Return the values of Istio's charts. OpenShift needs changes to its network and other namespaces, so its owner installs Istio."""
    settings = environment.settings
    if settings.slipway_mesh != "istio" or settings.ingress_provider == "openshift":
        return {}
    embedded: dict[str, dict[str, Any]] = {
        # The charts ask for 2 GiB and, on each node, 612 MiB.
        "istiod": {"autoscaleEnabled": False, "resources": {"requests": {"cpu": "50m", "memory": "128Mi"}}},
        # The nodes' agent rewrites its own file of the network's plugins, which would take Istio out of it for a moment.
        "istio-cni": {"istioOwnedCNIConfig": True, "useAppArmorAnnotation": False, "resources": {"requests": {"cpu": "10m", "memory": "48Mi"}}},
        "ztunnel": {"resources": {"requests": {"cpu": "200m", "memory": "32Mi"}}},
    }
    return {"istio-base": {}, **{name: {"profile": "ambient", **(own if settings.cluster_provider == "kind" else {})} for name, own in embedded.items()}}


def _joins(settings: Settings) -> bool:
    return settings.slipway_mesh == "istio" and settings.slipway_mesh_mode != "disable"


def leaving(environment: Environment) -> list[str]:
    """Return the roles whose pods are still in the mesh, but should not be. They follow the services."""
    return [] if _joins(environment.settings) else [role for role in _CALLERS if environment.results.of(role).get("mesh")]


def view(environment: Environment) -> dict[str, Any]:
    """Return ``slipway.mesh``. ``release``: the option ``mesh`` of ``score_render``. ``first``: the charts that the gateway needs before it joins."""
    settings = environment.settings
    on, runs = settings.slipway_mesh == "istio", {"ingress": settings.ingress_provider == "local", "observability": environment.observed}
    members = {environment.namespaces[role]: account for role, account in _CALLERS.items() if runs[role]}
    return {
        "joins": _joins(settings),
        "strict": on and settings.slipway_mesh_mode == "strict",
        "release": {"mode": settings.slipway_mesh_mode, "members": members} if on else {},
        "first": list(charts(environment)) if _joins(settings) and runs["ingress"] else [],
    }
