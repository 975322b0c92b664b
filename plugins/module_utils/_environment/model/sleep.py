# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of an environment's sleep: the setting ``slipway_sleep``, the parts that sleep, and what each run does with a sleeping environment."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._operations.sleep.setting import Setting, mistakes

if TYPE_CHECKING:
    from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
    from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run

WAKES, GOES_ON, STOPS = "wakes", "goes on", "stops"
_BY_STAGE = {
    **dict.fromkeys(("sleep", "wake", "drain", "failover"), GOES_ON),
    # Schedules run these all night. No rollout sleeps, and certificates.yml wakes the environment itself if it has something to renew.
    **dict.fromkeys(("rollout", "certificates"), GOES_ON),
    # It wakes the environment around its release, so that the version which it removes never starts.
    "rollback": GOES_ON,
    # These need the services or the databases, but take no Lease.
    **dict.fromkeys(("run", "dump"), STOPS),
    "drill": WAKES,
}
_PULLERS = {"flux": ("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "flux-system"), "argocd": ("argoproj.io/v1alpha1", "Application", "argocd")}


def meeting(run: Run) -> str:
    """Decide what a run does with a sleeping environment. It wakes it, unless it needs nothing that sleeps, or may change nothing."""
    if run.stage in _BY_STAGE:
        wanted = _BY_STAGE[run.stage]
    elif run.reads or (run.needs is None and not run.uses_cluster):
        wanted = GOES_ON
    else:
        wanted = WAKES
    # A schedule resumes a waiting promotion every few minutes, which would keep the environment awake.
    return STOPS if wanted == WAKES and (run.checks or run.resumes) else wanted


def view(environment: Environment) -> dict[str, Any]:
    """Return ``slipway.sleep``. ``options``: those of the module ``environment_sleep``. ``awake_hours``: in a week, for the estimate."""
    settings, results = environment.settings, environment.results
    setting = Setting() if mistakes(settings.slipway_sleep) else Setting.read(settings.slipway_sleep)
    observed = results.of("observability")
    return {
        "allowed": setting.allowed,
        "awake_hours": setting.weekly_hours if setting.allowed else None,
        "rds": settings.rds_names[0] if settings.postgres_provider == "rds" and "postgres" in results else "",
        "loud": observed.get("profile", "off") != "off" and not observed.get("alarms") and not observed.get("sleeps"),
        "options": {
            "setting": settings.slipway_sleep,
            # In a cluster of others, a namespace with such a name may be theirs.
            "servers": [environment.namespaces[role] for role in ("postgres", *SERVERS) if role in results],
            "drill": f"{environment.namespaces['backup']}-drill",
            "puller": _puller(environment),
            # Its two pods avoid each other, and would keep two nodes.
            "addons": ["metrics-server"] if settings.cluster_provider == "eks" and settings.eks_nodes == "auto" else [],
            "alarms": observed.get("alarms") or "",
        },
    }


def _puller(environment: Environment) -> dict[str, str]:
    """Name the object that flux.yaml or argocd.yaml of the environment's tree has."""
    tree = environment.tree
    if not tree:
        return {}
    api_version, kind, namespace = _PULLERS.get(str(tree.get("controller")), _PULLERS["flux"])
    return {"api_version": api_version, "kind": kind, "namespace": tree.get("namespace") or namespace, "name": f"slipway-{environment.name}"}
