# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable ``slipway_sleep``, and the parts of an environment that sleep."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT, TEXTS, EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, refusal
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS

_PULLERS = {"flux": ("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "flux-system"), "argocd": ("argoproj.io/v1alpha1", "Application", "argocd")}
_ALERTS_WILL_FIRE = "the alerts do not know of the sleep, and will fire: wake it, and run `site.yml --tags observability`"


def mistakes(settings: SettingsLike) -> list[Problem]:
    return refusal("slipway_sleep", _awake_hours, settings.own["slipway_sleep"])


def _awake_hours(given: Mapping[str, Any]) -> float | None:
    """Return the hours of a week in which the environment is awake; None if it may not sleep."""
    if not given:
        return None
    from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.setting import Setting

    setting = Setting.read(given)
    return setting.weekly_hours if setting.allowed else None


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """Return ``slipway.sleep``. ``options``: those of the module ``environment_sleep``. ``awake_hours``: in a week, for the estimate."""
    settings, results = environment.settings, environment.results
    awake_hours = None if mistakes(settings) else _awake_hours(settings.own["slipway_sleep"])
    observed = results.of("observability")
    is_loud = observed.get("profile", "off") != "off" and not observed.get("alarms") and not observed.get("sleeps")
    return {
        "allowed": awake_hours is not None,
        "awake_hours": awake_hours,
        "rds": settings.rds_names[0] if settings.postgres_provider == "rds" and "postgres" in results else "",
        "note_on_alerts": _ALERTS_WILL_FIRE if is_loud else "",
        "options": {
            "setting": settings.own["slipway_sleep"],
            # In a cluster of others, a namespace with such a name may be theirs.
            "servers": [environment.namespaces[role] for role in ("postgres", *SERVERS) if role in results],
            "drill": f"{environment.namespaces['backup']}-drill",
            "puller": _puller(environment),
            # Its two pods avoid each other, and would keep two nodes.
            "addons": ["metrics-server"] if settings.creates_eks and settings.eks_nodes == "auto" else [],
            "alarms": observed.get("alarms") or "",
        },
    }


def _puller(environment: EnvironmentLike) -> dict[str, str]:
    """Name the object that flux.yaml or argocd.yaml of the GitOps repository has."""
    gitops = environment.gitops
    if not gitops:
        return {}
    api_version, kind, namespace = _PULLERS.get(str(gitops.get("controller")), _PULLERS["flux"])
    return {"api_version": api_version, "kind": kind, "namespace": gitops.get("namespace") or namespace, "name": f"slipway-{environment.name}"}


_AWAKE = {"type": "dict", "options": {"days": TEXTS, "from": {"type": "raw"}, "to": {"type": "raw"}, "zone": TEXT}}
_VARIABLES: Variables = {
    "slipway_sleep": (
        "Whether C(sleep.yml) may stop the environment, and the hours in which a schedule keeps it awake.",
        {"type": "dict", "options": {"allowed": {"type": "bool", "default": False}, "awake": _AWAKE}},
    ),
}
FEATURE = Feature(_VARIABLES, reads={"slipway_sleep": {}}, mistakes=mistakes, view={"sleep": view})
