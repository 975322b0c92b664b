# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive the options of ``preflight`` from the environment and the work of a playbook.

That step names all problems in one round: those of the inventory, the machine, the account and the services.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from dataclasses import asdict, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture, checks, guests, machine, prerequisites
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import VERSIONS, Settings, Value


def options(environment: Environment, run: Run, value: Value, environ: Mapping[str, str]) -> dict[str, Any]:
    settings = environment.settings
    versions = {name: found for name in (*VERSIONS, *run.versions) if (found := value(name))}
    is_asked = settings.on_aws and not run.offline
    return {
        "settings": versions | checks.without_value(settings),
        "problems": [problem.as_option() for problem in mistakes(environment, run, value)],
        "roles": run.validates(environment),
        "tags": list(TAKES),
        "absent": run.absent(settings, environment.results),
        "aws": _account(settings) if is_asked else None,
        "prerequisites": list(map(asdict, prerequisites.of(environment, run, value))),
        "architecture": architecture.foreign(environment),
        "mixed_nodes": architecture.undecided(environment) if run.builds else [],
        **machine.needs(settings, environment.results, run, environ, os.geteuid()),
    }


def mistakes(environment: Environment, run: Run, value: Value) -> Iterator[Problem]:
    """Yield the mistakes that inventory, results and options show by themselves."""
    settings, environment = environment.settings, replace(environment, roles=run.roles)
    yield from checks.mistakes(settings)
    yield from checks.taken(environment)
    yield from architecture.mistakes(settings)
    for feature in FEATURES:
        yield from feature.conflicts(environment)
    yield from guests.mistakes(environment)
    yield from checks.renamed(settings, str(environment.results.of("kind").get("name") or ""))
    if is_on(value("take_over")) and not run.may_take_over:
        yield Problem.about(
            "take_over",
            "is only for an emergency rollback, with `rollback.yml` or `promote.yml -e version=VERSION -e rollback=true`",
            "leave it out, and wait for the other run",
        )


def _account(settings: Settings) -> dict[str, Any]:
    """The kubeconfig of an earlier run shows whether the inventory still names the same cluster."""
    return {
        "region": settings.aws_region,
        "profile": settings.aws_profile,
        "account_id": settings.aws_account_id,
        "cluster": settings.eks_name if settings.cluster_provider == "eks" else "",
        "kubeconfig": f"{settings.slipway_state_dir}/kubeconfig",
        **({"existing": True} if settings.borrows_eks else {}),
    }
