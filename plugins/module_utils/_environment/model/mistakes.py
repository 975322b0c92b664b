# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the mistakes that inventory, results and options of a run show by themselves, for the first check."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture, checks, guests
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run


def view(environment: Environment, run: Run) -> dict[str, Any]:
    """Return the mistakes as a part of ``slipway.run``, for the option ``problems`` of ``preflight``."""
    return {"problems": [problem.as_option() for problem in of_run(environment, run)]}


def of_run(environment: Environment, run: Run) -> Iterator[Problem]:
    settings = environment.settings
    yield from checks.mistakes(settings)
    yield from checks.taken(environment)
    yield from architecture.mistakes(settings)
    for feature in FEATURES:
        yield from feature.conflicts(environment)
    yield from guests.mistakes(environment)
    yield from checks.renamed(settings, str(environment.results.of("kind").get("name") or ""))
    is_rollback = run.stage == "rollback" or (run.promotes and run.switches.rollback)
    if run.switches.take_over and not is_rollback:
        yield Problem.about(
            "take_over",
            "is only for an emergency rollback, with `rollback.yml` or `promote.yml -e version=VERSION -e rollback=true`",
            "leave it out, and wait for the other run",
        )
