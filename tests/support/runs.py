# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether a run of a playbook reaches a task, and with which options, by the playbook's own conditions."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from support.environments import PLAYBOOKS, Environment
from support.roles import trusted
from support.steps import brought_in, holds
from support.tree import load_yaml

Task = dict[str, Any]
_USUAL = {"ansible_check_mode": False, "ansible_run_tags": ["all"], "ansible_skip_tags": []}
_READ = {"__slipway_returned": {"results": {}}}


def _plays(path: Path, variables: dict[str, Any]) -> Iterator[tuple[Task, dict[str, Any]]]:
    """Yield each play that the playbook has not left out, with its variables."""
    for play in load_yaml(path):
        own = variables | play.get("vars", {})
        if imported := play.get("ansible.builtin.import_playbook"):
            yield from _plays(path.parent / imported, own)
        elif own.get("slipway_stage") in own.get("__only_stages", [own.get("slipway_stage")]):
            for file in play.get("vars_files", ()):
                own |= load_yaml(path.parent / file)
            yield play, own


def _ways(path: Path, tasks: list[Task]) -> Iterator[tuple[Task, ...]]:
    """Yield each task with the blocks, imports and includes around it."""
    for task in tasks:
        yield (task,)
        inner = _ways(path, [each for part in ("block", "always") for each in task.get(part, ())])
        brought = (way for file in brought_in(path, task) for way in _ways_in(file))
        yield from ((task, *way) for way in (*inner, *brought))


@cache
def _ways_in(file: Path) -> list[tuple[Task, ...]]:
    return list(_ways(file, load_yaml(file)))


class PlaybookRun:
    """``given``: the variables of ``-e``, and what the run learns."""

    def __init__(self, playbook: str, environment: str = "local", **given: Any) -> None:
        self._path = PLAYBOOKS / f"{playbook}.yml"
        self._environment = Environment(environment, **_USUAL | _READ | given)

    def in_first_play(self) -> Environment:
        _, variables = next(_plays(self._path, {}))
        return self._environment.with_variables(variables)

    def reached(self, wanted: str) -> Iterator[tuple[Task, Environment]]:
        """Yield the tasks with this name or this module of Slipway's that run, each with its variables."""
        for play, variables in _plays(self._path, {}):
            tasks = [task for part in ("pre_tasks", "tasks", "post_tasks") for task in play.get(part, ())]
            for way in _ways(self._path, tasks):
                if wanted == way[-1]["name"] or f"slipway.platform.{wanted}" in way[-1]:
                    yield from self._followed(way, variables)

    def _followed(self, way: tuple[Task, ...], variables: dict[str, Any]) -> Iterator[tuple[Task, Environment]]:
        inside = self._environment.with_variables(variables)
        for task in way:
            inside = inside.with_variables(task.get("vars", {}))
            if not holds(task, inside):
                return
        yield way[-1], inside

    def reaches(self, wanted: str) -> bool:
        return any(self.reached(wanted))

    def option(self, module: str, name: str, call: int = 0) -> Any:
        """Return an option of a call of the module; None if it is omitted."""
        task, inside = self._call(module, call)
        written = task[f"slipway.platform.{module}"] or {}
        if name not in written:
            return self.defaults(module, call)[name]
        return inside.with_variables({"omit": None}).evaluated(trusted(written[name]))

    def defaults(self, module: str, call: int = 0) -> dict[str, Any]:
        """Return the options that a call of the module gets from its ``module_defaults``."""
        task, inside = self._call(module, call)
        return inside.evaluated(trusted(task["module_defaults"][f"slipway.platform.{module}"]))

    def _call(self, module: str, call: int) -> tuple[Task, Environment]:
        calls = self.reached(module)
        for _ in range(call):
            next(calls)
        return next(calls)
