# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The setting ``slipway_mesh``: Istio's charts, and the pods that join the mesh."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

MESHES = ("none", "istio")
MODES = ("strict", "permissive", "disable")
_CALLERS = {"ingress": "gateway", "observability": "metrics"}
"""The roles whose pods call the services, each with the account of these pods."""


def mistakes(settings: SettingsLike) -> Iterator[Problem]:
    if (mesh := settings.own["slipway_mesh"]) not in MESHES:
        yield Problem.about("slipway_mesh", f"is {printable(mesh)}", "write istio or none")
    if (mode := settings.own["slipway_mesh_mode"]) not in MODES:
        yield Problem.about("slipway_mesh_mode", f"is {printable(mode)}", "write strict, permissive or disable")


def charts(environment: EnvironmentLike) -> dict[str, dict[str, Any]]:
    """Return the values of Istio's charts. OpenShift needs changes to its network and other namespaces, so its owner installs Istio."""
    settings = environment.settings
    if settings.own["slipway_mesh"] != "istio" or settings.ingress_provider == "openshift":
        return {}
    embedded: dict[str, dict[str, Any]] = {
        # The charts ask for 2 GiB and, on each node, 612 MiB.
        "istiod": {"autoscaleEnabled": False, "resources": {"requests": {"cpu": "50m", "memory": "128Mi"}}},
        # The nodes' agent rewrites its own file of the network's plugins, which would take Istio out of it for a moment.
        "istio-cni": {"istioOwnedCNIConfig": True, "useAppArmorAnnotation": False, "resources": {"requests": {"cpu": "10m", "memory": "48Mi"}}},
        "ztunnel": {"resources": {"requests": {"cpu": "200m", "memory": "32Mi"}}},
    }
    return {"istio-base": {}, **{name: {"profile": "ambient", **(own if settings.cluster_provider == "kind" else {})} for name, own in embedded.items()}}


def _joins(settings: SettingsLike) -> bool:
    return bool(settings.own["slipway_mesh"] == "istio" and settings.own["slipway_mesh_mode"] != "disable")


def leaving(environment: EnvironmentLike) -> list[str]:
    """Return the roles whose pods are still in the mesh, but should not be. They follow the services."""
    return [] if _joins(environment.settings) else [role for role in _CALLERS if environment.results.of(role).get("mesh")]


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """Return ``slipway.mesh``. ``release``: the option ``mesh`` of ``score_render``. ``first``: the charts that the gateway needs before it joins."""
    settings = environment.settings
    on, runs = settings.own["slipway_mesh"] == "istio", {"ingress": settings.ingress_provider == "local", "observability": environment.observed}
    members = {environment.namespaces[role]: account for role, account in _CALLERS.items() if runs[role]}
    return {
        "joins": _joins(settings),
        "strict": on and settings.own["slipway_mesh_mode"] == "strict",
        "release": {"mode": settings.own["slipway_mesh_mode"], "members": members} if on else {},
        "first": list(charts(environment)) if _joins(settings) and runs["ingress"] else [],
    }


_VARIABLES: Variables = {
    "slipway_mesh": ("Service mesh. V(istio) gives strict mutual TLS between the gateway and the services.", {"choices": list(MESHES)}),
    "slipway_mesh_mode": ("A step into the mesh or out of it, for an environment with GitOps.", {"choices": list(MODES)}),
}
_DEFAULTS = {"slipway_mesh": "none", "slipway_mesh_mode": "strict"}
FEATURE = Feature(_VARIABLES, reads=_DEFAULTS, mistakes=mistakes, view={"mesh": view}, charts=charts)
