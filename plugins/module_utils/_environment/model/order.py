# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two cases in which site.yml leaves its usual order, so that the services answer sooner: ``slipway.order``."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.rollout import ROLLING
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run


def view(environment: Environment, run: Run) -> dict[str, bool]:
    is_new = environment.settings.cluster_provider == "kind" and "kind" not in environment.results
    marks = run.switches
    return {
        "node_image": is_new,
        "cluster_early": is_new and _starts_cluster_early(environment, run),
        "prefetch": is_new and not run.checks and not marks.cluster_started,
        "release_first": _may_release_first(environment, run),
        "release": not marks.released_first or marks.repaired,
        "release_failed": marks.release_failed and not marks.repaired,
    }


def _is_whole(run: Run) -> bool:
    return not run.checks and set(run.tagged) == set(TAKES)


def _starts_cluster_early(environment: Environment, run: Run) -> bool:
    """The services are built meanwhile."""
    return run.switches.in_site and _is_whole(run) and bool(environment.builds) and environment.settings.runs_cluster


def started_together(environment: Environment, run: Run) -> list[str]:
    """Return the files of the roles whose first pods can start while PostgreSQL's does."""
    if not (run.first and run.stage == "provision" and _is_whole(run) and environment.settings.runs_cluster):
        return []
    needed = {"ingress": environment.settings.ingress_provider == "local", "redis": "redis" in environment.servers}
    return [f"{role}.yml" for role, is_needed in needed.items() if is_needed]


def _may_release_first(environment: Environment, run: Run) -> bool:
    """Tell whether only images are new. ``tasks/release_first.yml`` also compares the recorded settings."""
    marks = run.switches
    is_inner_loop = environment.settings.cluster_provider == "kind" and not (environment.tree or environment.kept["all"])
    is_plain_run = marks.in_site and run.stage == "provision" and _is_whole(run) and not marks.migrate_again
    if not (is_inner_loop and is_plain_run and marks.has_lease):
        return False
    described = environment.score.get("services") or {}
    released = environment.results.of("release").get("services") or {}
    built = environment.results.of("image").get("images") or {}
    if described.keys() != released.keys():
        return False
    has_new_image = any(built[name]["reference"] != released[name]["image"] for name in built.keys() & released.keys())
    return has_new_image and all(_needs_nothing_new(described[name], released[name]) for name in described)


def _needs_nothing_new(described: Mapping[str, Any], released: Mapping[str, Any]) -> bool:
    """A rollout in steps may end the run before provisioning, and takes minutes anyway."""
    return bool(described["strategy"] == ROLLING and described["needs"] == released.get("needs"))
