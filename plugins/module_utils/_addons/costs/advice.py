# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advise on the requests of containers, and write the advice as lines for the inventory or score.yaml.

Use differs between environments, so advice goes into the inventory. Only a container that the inventory can't reach gets lines for score.yaml. Several
containers may take their amounts from the same place; it then gets the largest advice.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import (
    JOB,
    RESOURCES,
    WEB,
    Amounts,
    Container,
    Workload,
    amounts,
    largest,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.use import Use
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import processes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words

LEAST_HOURS = 24
MARGIN = 15
"""Per cent of memory above the peak."""
LEAST_CPU = 10
_THROTTLED = 0.9
_SCORE = "containers"

Key = tuple[str, str]
"""The names of a workload and of its container."""


@dataclass(frozen=True)
class Paste:
    """``lines`` replace the same keys at ``where``. They have no indentation of their own."""

    service: str
    file: str
    where: str
    lines: tuple[str, ...]


@dataclass(frozen=True)
class Advice:
    requests: Mapping[Key, Amounts]
    pastes: tuple[Paste, ...]
    notes: tuple[str, ...]


@dataclass(frozen=True)
class _Member:
    """A container with the place of its amounts: () for the service's item in the inventory, or two keys. ``written``: its limits in the checkout."""

    workload: Workload
    container: Container
    use: Use | None
    place: tuple[str, ...]
    written: Amounts

    @property
    def key(self) -> Key:
        return self.workload.name, self.container.name


def advise(context: Context, workloads: Sequence[Workload], uses: Mapping[Key, Use]) -> Advice:
    """Return the advice for the workloads of a service."""
    places: dict[tuple[str, ...], list[_Member]] = {}
    for member in _members(context, workloads, uses):
        places.setdefault(member.place, []).append(member)
    advised = {place: found for place, members in places.items() if (found := _of_place(members))}
    changes = {place: _resources(found, places[place]) for place, found in advised.items() if any(one.container.requests != found for one in places[place])}
    if () in changes:  # further processes and jobs inherit from the service, so each must name its own requests
        for place in sorted(set(places).difference(changes)):
            if place[0] != _SCORE:
                changes[place] = _resources(advised.get(place) or places[place][0].container.requests, places[place])
    requests = {member.key: found for place, found in advised.items() for member in places[place]}
    notes = [note for place, found in advised.items() for member in places[place] for note in _notes(member, found)]
    return Advice(requests, tuple(_pastes(context, changes)), tuple(dict.fromkeys(notes)))


def killed_at(container: Container, use: Use | None) -> int | None:
    """Return the highest limit at which the container was killed for memory, by its pods or by the metrics."""
    return max((each for each in (container.killed_at, use.killed_at if use else None) if each is not None), default=None)


def _members(context: Context, workloads: Sequence[Workload], uses: Mapping[Key, Use]) -> Iterator[_Member]:
    """Yield the containers that the checkout describes. Others, such as the proxy for the login, have no place for their amounts."""
    described = {(WEB, ""): context} | {(JOB if one.schedule else "process", one.name): own for own, one in processes.each(context)}
    for workload in workloads:
        own = described.get((workload.component, workload.process))
        written = {each.name: each for each in own.workload.containers} if own else {}
        for container in workload.containers:
            if own and (source := written.get(container.name)):
                runs_own = context.workload.runs_own(source)
                if own.process and source.name == own.process.container.name:
                    place: tuple[str, ...] = (own.process.key, own.process.name)
                else:
                    place = () if runs_own else (_SCORE, source.name)
                limits = {**source.limits, **(own.service.limits if runs_own else {})}
                yield _Member(workload, container, uses.get((workload.name, container.name)), place, amounts(limits))


def _of_place(members: Sequence[_Member]) -> Amounts | None:
    """Return None without a day of data. A container with less data than others of its place keeps at least its requests."""
    found = [_wanted(each) for each in members]
    if not any(found):
        return None
    most = largest(one or each.container.requests for one, each in zip(found, members, strict=True))
    # An autoscaler's target is a share of the requests, so other requests would change the number of pods.
    return most | {name: each.container.requests[name] for each in members for name in RESOURCES if name in each.workload.targets}


def _wanted(member: _Member) -> Amounts | None:
    use = member.use
    if use is None or use.hours < LEAST_HOURS:
        return None
    peak = max(use.high["memory"], killed_at(member.container, use) or 0)
    return {"cpu": max(use.high["cpu"], LEAST_CPU), "memory": max(1, -(-peak * (100 + MARGIN) // (100 * cost_words.MIB))) * cost_words.MIB}


def _resources(requests: Amounts, members: Sequence[_Member]) -> dict[str, dict[str, str]]:
    """Return the requests, and the limits that would be below them. No limit gets lower than it is now.

    A limit that equals the present request may be a default that was raised to it. It would fall with the request, so write it down.
    """
    limits = {
        name: cost_words.amount(name, max(requests[name], *(each.container.limits[name] for each in members)))
        for name in RESOURCES
        if any(0 < limit[name] < requests[name] for each in members for limit in (each.container.limits, each.written))
        or any(0 < each.container.limits[name] == each.container.requests[name] for each in members)
    }
    return {"requests": {name: cost_words.amount(name, requests[name]) for name in RESOURCES if requests[name]}, **({"limits": limits} if limits else {})}


def _notes(member: _Member, advised: Amounts) -> Iterator[str]:
    workload, limits = member.workload, member.container.limits
    for name, target in workload.targets.items():
        if name in RESOURCES:
            threshold = cost_words.amount(name, workload.requests[name] * target // 100)
            yield (
                f"{workload.name} keeps its request of {'CPU' if name == 'cpu' else name}: its autoscaler adds pods above {target} % of it ({threshold}), "
                "so a smaller request would bring more pods"
            )
    who = f"{workload.name}, container {member.container.name},"
    if 0 < limits["memory"] < advised["memory"]:
        yield f"{who} has a limit of {cost_words.amount('memory', limits['memory'])}, which is below the advice, so the lines raise it"
    if member.use and 0 < limits["cpu"] * _THROTTLED <= member.use.high["cpu"]:
        yield f"{who} runs at its CPU limit of {cost_words.amount('cpu', limits['cpu'])}, so it may need more than was measured: raise the limit"


def _pastes(context: Context, changes: Mapping[tuple[str, ...], Mapping[str, Mapping[str, str]]]) -> Iterator[Paste]:
    """Yield whole keys, with the values that they have already, because a second key of the same name would replace the first."""
    service, item = context.service, dict[str, Any]()
    for place, new in sorted(changes.items()):
        if not place:
            item["resources"] = _merged({"requests": service.requests, "limits": service.limits}, new)
        elif place[0] != _SCORE:
            own = item.setdefault(place[0], _plain(getattr(service, place[0]))).setdefault(place[1], {})
            own["resources"] = _merged(own.get("resources") or {}, new)
    if item:
        yield Paste(context.name, "inventory", f"the item of {context.name} in slipway_services", _lines(item))
    for container in context.workload.containers:
        if new := changes.get((_SCORE, container.name), {}):
            resources = _merged({"requests": container.requests, "limits": container.limits}, new)
            adopted = context.workload.adopted
            file = adopted.main.file if adopted else context.workload.file
            place_in_file = f"containers.{container.name}, for all environments"
            yield Paste(context.name, file, place_in_file, _lines({"resources": resources}))


def _merged(old: Mapping[str, Mapping[str, Any]], new: Mapping[str, Mapping[str, str]]) -> dict[str, dict[str, Any]]:
    return {kind: both for kind in ("requests", "limits") if (both := {**(old.get(kind) or {}), **new.get(kind, {})})}


def _plain(value: Any) -> Any:
    """Copy a value. Ansible gives the inventory's numbers types of its own, which YAML can't write."""
    if isinstance(value, Mapping):
        return {str(key): _plain(each) for key, each in value.items()}
    return next((kind(value) for kind in (bool, int, float, str) if isinstance(value, kind)), value)


def _lines(value: Mapping[str, Any]) -> tuple[str, ...]:
    return tuple(yaml.safe_dump(_plain(value), default_flow_style=None, sort_keys=False, width=1000).splitlines())
