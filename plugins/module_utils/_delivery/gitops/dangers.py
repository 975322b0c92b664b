# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dangers of GitOps that a team may accept, and the guards of a release that files can't carry."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger, Waivers

PLAIN_TEXT = Danger(
    "plain_text_in_git",
    "settings, as the refusal names them",
    "A value that ansible-vault encrypts, or that is named like a credential, is written to the GitOps repository.",
)
ROLLOUT = Danger(
    "gitops_without_rollout",
    "services",
    "With GitOps, users get a new version without all the checks of its canary or blue/green rollout.",
)
SMOKE = Danger("gitops_without_smoke", "services", "With GitOps, users get a new version without its smoke tests.")
MIGRATION_PLAN = Danger(
    "gitops_without_migration_plan",
    "services",
    "With GitOps, a migration runs although nothing has checked its SQL.",
)
ORDER = Danger(
    "gitops_without_order",
    "services",
    "The files name no controller, so new pods may start before their migration has ended.",
)
ALL = (PLAIN_TEXT, ROLLOUT, SMOKE, MIGRATION_PLAN, ORDER)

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
