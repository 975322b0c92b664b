# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the guards of a release that files can't carry."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.declaration import MIGRATION_PLAN, ORDER, ROLLOUT, SMOKE
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger, Waivers

_FLAGGER = "add `rollouts: flagger` to slipway_tree, or remove that setting"
_WITHOUT = {
    "rollout.strategy": (ROLLOUT, "nothing judges the new version or takes it away", _FLAGGER),
    "smoke": (SMOKE, "users get a new version untested", "let Flagger run its requests, or remove that setting"),
    "migrate.plan": (MIGRATION_PLAN, "nothing checks that a migration leaves the old version working", ""),
}


class LostGuard(NamedTuple):
    service: str
    danger: Danger
    cause: str
    remedy: str = ""

    def problems(self, waivers: Waivers) -> list[Problem]:
        problem = Problem(self.service, f"service {self.service}: {self.cause} (docs/deliver/gitops.md)", self.remedy)
        return waivers.problems(self.danger, self.service, problem)


def lost_guards(services: Mapping[str, Mapping[str, Any]], controller: str) -> Iterator[LostGuard]:
    """``services``: as in the result of ``score_info``."""
    for name, service in services.items():
        for guard in service["guards"]:
            danger, effect, remedy = _WITHOUT[guard.partition(":")[0]]
            yield LostGuard(name, danger, f"GitOps ignores {guard}, so {effect}", remedy)
        if service["migrates"] and not controller:
            cause = "without a controller, new pods do not wait for the migration"
            yield LostGuard(name, ORDER, cause, "name flux or argocd as controller")
