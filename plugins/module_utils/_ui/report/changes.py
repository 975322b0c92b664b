# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what a task added, changed or deleted in its result, and sum that up in a few lines."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Any

Result = Mapping[str, Any]
LINES = 10
WIDTH = 150
BOOKKEEPING = tuple(
    f"slipway.platform.{name}"
    for name in ("preflight", "results", "promotion_plan", "promotion_settings", "promotion_waiting", "deployed_admit", "deployed_publish")
)
"""Modules whose changes only note what a run did."""
WAITS = "__slipway_waits"
"""A task with this variable fails only to end the run, with status 2 or 75. The run waits, and has said so."""
DELETES = "__slipway_deletes"
"""A task with this variable deletes. A plan counts it so, if its result names no objects."""
# Named first, so that they are the last to be left out. Those at the front hold data.
_WEIGHTY = ("database", "volume", "PersistentVolumeClaim", "Namespace", "StatefulSet", "image", "Deployment", "CronJob", "HTTPRoute", "Secret")

_BY_CONTENT, _DIGEST = ("ConfigMap", "Job"), re.compile(r"-[0-9a-f]{8,}\Z")
_TASK = re.compile(r"(?:Apply|Build|Compile|Create|Delete|Download|Ensure|Remove) the (.+?)(?: (?:is|are) \w+)?")
_DONE = {
    **{verb: f"{verb.lower()}ed" for verb in ("Add", "Attach", "Download", "Record", "Renew", "Roll", "Sign", "Start")},
    **{verb: f"{verb.lower()}d" for verb in ("Compile", "Create", "Move", "Replace", "Resume", "Rotate", "Save")},
    **{"Build": "built", "Copy": "copied", "Stop": "stopped", "Upgrade": "upgraded", "Write": "saved"},
}


class Action(StrEnum):
    """In the order in which they get room. UNUSED: stays, but no service uses it."""

    DELETED = "deleted"
    UNUSED = "unused"
    ADDED = "added"
    CHANGED = "changed"


_ACTIONS = {"created": Action.ADDED, "deleted": Action.DELETED}
_LABELS = {Action.DELETED: "DELETE", Action.UNUSED: "unused", Action.ADDED: "add", Action.CHANGED: "change"}


@dataclass(frozen=True)
class Change:
    """``kind`` is empty if ``name`` tells it, or is the name of a task. ``done``: such as "built the images".

    ``is_vague``: ``name`` only quotes the task.
    """

    action: Action
    name: str
    kind: str = ""
    namespace: str = ""
    done: str = field(default="", compare=False)
    is_vague: bool = False


def of_task(name: str, result: Result, deletes: bool = False) -> list[Change]:
    """Return the changes of a task. If its result names none, the task stands for them."""
    found: list[Change] = []
    for one in _entries(result, "results", "changed") or [result]:
        if one.get("changed"):
            found += _paired(list(_named(one))) or [_whole(name, deletes)]
    return list(dict.fromkeys([*found, *(Change(Action.UNUSED, one["name"], one["kind"]) for one in _entries(result, "unused", "name", "kind"))]))


def seems_to_delete(task: str) -> bool:
    """Guess from the name of a user's own task, which lacks our variable."""
    return task.partition(" ")[0] in ("Remove", "Delete")


def _paired(changes: Sequence[Change]) -> list[Change]:
    """Join the deletion and the addition of an object that has its content's digest in its name. They are a change, and would hide real deletions."""
    stems = {one: replace(one, name=_DIGEST.sub("", one.name)) for one in changes if one.kind in _BY_CONTENT and _DIGEST.search(one.name)}
    known = set(stems.values())
    pairs = {one for one, stem in stems.items() if {replace(stem, action=Action.ADDED), replace(stem, action=Action.DELETED)} <= known}
    return [replace(stems[one], action=Action.CHANGED) if one in pairs else one for one in changes]


def _whole(task: str, deletes: bool) -> Change:
    """Name "registry image" for "Build the registry image". Quote a name that has another form."""
    found, (verb, _, rest) = _TASK.fullmatch(task), task.partition(" ")
    action = Action.DELETED if deletes else Action.CHANGED
    if deletes and not found and verb in ("Remove", "Delete"):
        return Change(action, rest)
    done = f"{_DONE[verb]} {rest}" if verb in _DONE and ", and " not in rest else ""
    return Change(action, found[1] if found else f'in the task "{task}"', done=done, is_vague=not found)


def _named(result: Result) -> Iterator[Change]:
    for one in _entries(result, "objects", "name", "kind", "action"):
        if one["action"] not in ("unchanged", "kept"):
            yield Change(_ACTIONS.get(one["action"], Action.CHANGED), one["name"], one["kind"], one.get("namespace") or "")
    yield from (Change(Action.ADDED, name, "image") for name in _texts(result, "built"))
    yield from (Change(Action.DELETED, name) for name in _texts(result, "removed"))
    yield from (Change(Action.CHANGED, name) for name in _texts(result, "files") if "removed" in result)
    for statement in _texts(result, "statements"):
        database = statement.removeprefix("create database ")
        yield Change(Action.ADDED, database, "database") if database != statement else Change(Action.CHANGED, "database roles and rights")
    before, after = result.get("before"), result.get("after")
    if not (isinstance(before, Mapping) and isinstance(after, Mapping)):
        return
    if "deliveries" in result:
        yield from _compared(before, after, "Secret")
    elif all(isinstance(each, Mapping) for each in (*before.values(), *after.values())):
        yield from _compared(before, after, "")  # the resources of a module for AWS


def _compared(before: Result, after: Result, kind: str) -> Iterator[Change]:
    for name in {**before, **after}:
        old, new = before.get(name) or None, after.get(name) or None
        if old != new:
            namespace, _, short = name.rpartition("/") if kind else ("", "", name)
            yield Change(Action.ADDED if old is None else Action.DELETED if new is None else Action.CHANGED, short, kind, namespace)


def _entries(result: Result, key: str, *fields: str) -> list[Result]:
    listed = result.get(key)
    return [one for one in listed if isinstance(one, Mapping) and all(each in one for each in fields)] if isinstance(listed, list) else []


def _texts(result: Result, key: str) -> list[str]:
    listed = result.get(key)
    return [one for one in listed if isinstance(one, str)] if isinstance(listed, list) else []


def line(changes: Sequence[Change], check_mode: bool = False) -> str:
    """Return the changes of a task in a line, deletions first. Only a check names a task whose name tells no deed."""
    if len(changes) == 1 and changes[0].done:
        return changes[0].done
    changes = [one for one in changes if check_mode or one.action is Action.DELETED or not one.is_vague]
    groups = {action: _groups(changes, action) for action in Action if action is not Action.UNUSED}
    told = [action for action in groups if groups[action]]
    return " · ".join(f"{action} {_fill(groups[action], 1, WIDTH // len(told))[0]}" for action in told)


def plan(changes: Iterable[Change], complete: bool, columns: int = 0) -> list[str]:
    """Sum up a run in check mode in at most ``LINES`` lines. ``complete``: the run has looked at everything."""
    unique = list(dict.fromkeys(changes))
    added, changed, deleted = (sum(one.action is action for one in unique) for action in (Action.ADDED, Action.CHANGED, Action.DELETED))
    counts = f"{added} to add, {changed} to change, {deleted} to {'DELETE' if deleted else 'delete'}"
    lines = [f"Plan: {counts}. Nothing was changed." if complete else f"The plan is incomplete, because the run stopped; see its end. Until then: {counts}."]
    width = min(WIDTH, columns - 10) if columns else WIDTH
    left = {action: groups for action in Action if (groups := _groups(unique, action))}
    for action in list(left):
        groups = left.pop(action)
        room = LINES - len(lines) - len(left)  # each later action keeps a line
        filled = _fill(groups, (room + 2) // 2 if action is Action.ADDED and left and room > 1 else room, width)
        lines += [f"  {'' if at else _LABELS[action]:<6}  {text}" for at, text in enumerate(filled)]
    return lines


def _groups(changes: Iterable[Change], action: Action) -> list[str]:
    """Return each name with its kinds, such as ``shop (Deployment, Service)``."""
    kinds: dict[str, list[str]] = {}
    for one in sorted((one for one in changes if one.action is action), key=lambda one: (*_WEIGHTY, one.kind).index(one.kind)):
        kinds.setdefault(one.name, []).append(one.kind)
    return [f"{name} ({listed})" if (listed := ", ".join(dict.fromkeys(filter(None, found)))) else name for name, found in kinds.items()]


def _fill(groups: Sequence[str], room: int, width: int) -> list[str]:
    """Put the groups on at most ``room`` lines, and count those that don't fit."""
    lines = [groups[0]]
    for at, group in enumerate(groups[1:], 1):
        if len(lines[-1]) + len(group) + len(", , and 000 more") <= width:
            lines[-1] += f", {group}"
        elif len(lines) < room:
            lines.append(group)
        else:
            lines[-1] += f", and {len(groups) - at} more"
            break
    return lines
