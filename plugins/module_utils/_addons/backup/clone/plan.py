# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether an environment takes the data of another, which targets it takes, and how each is masked."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.declaration import UNMASKED_WAL
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIGRATION, read_text
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem

_ALIKE = {"rds": "postgres"}
_KEYS = ("masks", "leave", "unmasked")


@dataclass(frozen=True)
class Step:
    """``mask``: a script; empty to take the data as it is."""

    source: BackupTarget
    target: BackupTarget
    mask: str


def check_allowed(environment: str, source: str, settings: Mapping[str, Any]) -> None:
    """Only an inventory can allow a clone, so that two swapped names on a command line do no harm."""
    if not source:
        raise InvalidInput(f"name the environment whose data is to replace that of {environment}: add -e from=ENVIRONMENT")
    if source == environment:
        raise InvalidInput(f"{source} is both source and target: name the environment that has the data with -e from=ENVIRONMENT")
    if source not in settings["from"]:
        raise Denied(
            f"this would replace the data of {environment} with that of {source}, and the inventory of {environment} does not allow that. "
            f"If it is what you mean, write there: slipway_clone: {{from: [{source}]}} (docs/operate/restore.md)"
        )


def masks(settings: Mapping[str, Any], targets: Sequence[BackupTarget], project_dir: Path) -> dict[str, str]:
    """Read the masks. A misspelt name would let data through unmasked, so each must be that of a target."""
    names = {target.name for target in targets}
    for key in _KEYS:
        if unknown := [str(name) for name in settings[key] if name not in names]:
            raise InvalidInput(f"slipway_clone.{key} names {unknown[0]!r}, which is no backup target of this environment; {did_you_mean(unknown[0], names)}")
    if both := sorted(set(settings["unmasked"]) & {*settings["masks"], *settings["leave"]}):
        raise InvalidInput(f"slipway_clone.unmasked names {both[0]}, and so does masks or leave: keep only one of them")
    found = {}
    for name, file in settings["masks"].items():
        with wrong_at(f"slipway_clone.masks.{name}"):
            if any(target.name == name and target.kind == "redis" for target in targets):
                raise InvalidInput("the files of Redis can't be masked; to keep its data out, name it in slipway_clone.leave")
            if not isinstance(file, str) or not (path := project_dir / Path(file).expanduser()).is_file():
                raise InvalidInput(f"{file!r} is no file; write the path of a script, from {project_dir}")
            found[name] = read_text(path, MIGRATION)
            if not found[name].strip():
                raise InvalidInput(f"{file} is empty, so it would mask nothing")
    return found


def steps(wanted: Sequence[BackupTarget], offered: Sequence[BackupTarget], scripts: Mapping[str, str], leave: Sequence[str]) -> tuple[list[Step], list[str]]:
    """Pair the targets by name. Return also a line for each target that stays as it is."""
    sources = {(target.name, family(target)): target for target in offered if not target.dispensable}
    found, lines = [], []
    for target in wanted:
        if target.dispensable:
            continue
        if target.name in leave or (target.name, family(target)) not in sources:
            lines.append(
                f"{target.name} stays as it is: " + ("slipway_clone.leave names it" if target.name in leave else "the source has no such backup target")
            )
        else:
            found.append(Step(sources[target.name, family(target)], target, scripts.get(target.name, "")))
    return found, lines


def check_exposure(found: Sequence[Step], unmasked: Sequence[str], has_backups: bool) -> None:
    """Refuse to let data in as it is, unless the inventory names it. A target that was added later is in no list."""
    problems: list[Problem] = []
    for step in found:
        name = step.target.name
        is_masked = bool(step.mask)
        if not is_masked and name not in unmasked:
            problems.append(_without_mask(name))
        if is_masked and _archives_wal(step.target, has_backups):
            accepted = waivers.of_task()
            problems += accepted.problems(UNMASKED_WAL, name, _masked_too_late(name))
    waivers.refuse(problems)


def _archives_wal(target: BackupTarget, has_backups: bool) -> bool:
    if target.kind == "rds":  # whatever the inventory says
        return True
    return target.kind == "postgres" and has_backups


def _without_mask(name: str) -> Problem:
    to_keep_out = "give it a script in slipway_clone.masks, or name it in slipway_clone.leave"
    to_copy = f"to copy it as it is, write `unmasked: [{name}]` in slipway_clone"
    return Problem(name, "it has no mask", f"{to_keep_out}; {to_copy}")


def _masked_too_late(name: str) -> Problem:
    cause = "its rows would reach this environment's archived WAL before the mask runs"
    remedy = "let only people who may see the source's data open these backups"
    return Problem(name, cause, remedy)


def family(target: BackupTarget) -> str:
    return _ALIKE.get(target.kind, target.kind)


def action(source: str, found: Sequence[Step]) -> str:
    named = ", ".join(f"{step.target.name} ({'masked' if step.mask else 'not masked'})" for step in found)
    return f"replace all data of {named} with that of {source}"
