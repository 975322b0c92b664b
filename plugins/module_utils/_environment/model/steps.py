# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of ``playbooks/tasks`` that each role needs in a run. Playbooks include only these, since a skipped task costs as much as an empty one."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gitops import declaration as gitops
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import order
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.mesh import declaration as mesh
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.velero import declaration as velero


def view(environment: Environment, run: Run, saves_files: bool) -> dict[str, list[str]]:
    """Return ``slipway.steps``. ``keeping``: the steps of the roles that keep something only for a release."""
    settings, results, leaving = environment.settings, environment.results, mesh.leaving(environment)
    keeping, tagged = run.keeping(results, leaving), run.tagged
    conditions = {
        "kind": {"kind": settings.runs_cluster},
        "eks": {"eks": settings.cluster_provider == "eks"},
        "ingress": {
            "mesh_needed": "ingress" in leaving,
            "ingress_network": settings.ingress_provider == "aws" and settings.cluster_provider != "eks",
            "ingress": True,
            "dns_owner": dns.is_on(settings),
        },
        "postgres": {"rds_name": settings.postgres_provider == "rds", "postgres": True},
        **{kind: {kind: kind in environment.servers} for kind in SERVERS},
        "secrets": {"secrets": True},
        "charts": {"charts": _has_charts(environment) or "charts" in keeping, "flux": gitops.installs(settings)},
        "observability": {"observability_facts": True} if run.observes_last(environment) else _observability(environment, "observability" in leaving),
        # Without backups, the role removes the CronJobs of an earlier run.
        "backup": {
            "backup_image": saves_files,
            "backup_admitted": saves_files,
            "backup": bool(settings.slipway_backups or results.of("backup").get("scheduled")),
        },
    }
    files = {role: [f"{name}.yml" for name, needed in each.items() if needed and role in tagged] for role, each in conditions.items()}
    starts, gateway, postgres = order.started_together(environment, run), files["ingress"], files["postgres"]
    return {
        **files,
        "starts": starts,
        "gateway_and_postgres": ["start_together.yml", *postgres, *gateway] if starts else [*gateway, *postgres],
        "cluster": files["kind"] + files["eks"],
        "servers": [name for kind in SERVERS for name in files[kind]],
        # Without the option, the role removes the objects of an earlier run.
        "velero": ["velero.yml"] if velero.view(environment)["wanted"] or results.of("backup").get("velero") else [],
        "keeping": [name for role in keeping for name in files[role]],
    }


def single(environment: Environment, run: Run, features: Mapping[str, Any]) -> dict[str, bool]:
    """Tell whether the run has each single step that belongs to no role."""
    results, kept = environment.results, environment.kept
    rebuilds, is_embedded = run.stage == "rebuild", environment.settings.cluster_provider == "kind"
    has_mesh = bool(results.of("ingress").get("mesh"))
    has_backup_image = bool(results.of("backup").get("image"))
    return {
        "image": not kept["all"] or bool(environment.tagged),
        "late_observability": run.switches.observes_last,
        "openshift": environment.settings.ingress_provider == "openshift",
        "bypassed": run.switches.checkout and run.switches.deploys,
        "observability_cluster": not is_embedded and environment.observed,
        "observability_stack": bool(features["stack"]["checked_first"]) and not rebuilds,
        "mesh_first": bool(features["mesh"]["first"]) and (rebuilds or not has_mesh),
        "backup_image": bool(features["saves_files"]) and "release" in results and not has_backup_image,
    }


def _has_charts(environment: Environment) -> bool:
    """Count charts that the inventory no longer names, too. Only the role ingress finds out whether external-dns needs its chart."""
    settings, earlier = environment.settings, environment.results.of("charts").get("charts")
    return "slipway_charts" not in settings.unset or bool(earlier) or dns.is_on(settings) or bool(charts.wanted(environment))


def _observability(environment: Environment, leaves_mesh: bool) -> dict[str, bool]:
    """Run the role with the profile off only if it ran with another one before."""
    off, was_off = environment.settings.profile == "off", environment.results.of("observability").get("profile", "off") == "off"
    return {"mesh_needed": leaves_mesh, "observability": not (off and was_off), "unread_rules": off}
