# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what a run would do with a rollout that has begun. It only reads."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import part_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Refusals, gaining
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import served
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.shared import Shared


@dataclass(frozen=True)
class Forecast:
    """``revision``: the one that the users would get in the end."""

    revision: int
    lines: list[str]


def forecast(shared: Shared, word: str, refusals: Callable[[Iterable[str]], Refusals]) -> Forecast:
    """``word``: the decision of a person, if any. The questions have the order of ``Rollout.run``."""
    state, number = shared.state.told(word, "", "") if word else shared.state, shared.new.number
    if state.returns:
        return _back(shared, "" if word == "abort" else state.fault)
    found = Refusals() if state.locked_out or state.replaced else refusals(gaining(shared.after, shared.before))
    if found.rejected:
        return _back(shared, found.rejected)
    would = f"the rollout of revision {number} would"
    if found.unknown:
        return Forecast(number, [f"{would} wait: {found.unknown}", *_shares(shared, "keep")])
    if state.done:
        return Forecast(number, [f"{would} end, and all users would get it now", *_versions(shared, forward=True)])
    if state.paused:
        return Forecast(number, [f"{would} pause before its next step", *_shares(shared, "keep")])
    return Forecast(number, [f"{would} go on, step by step", *_shares(shared, "go on from")])


def _back(shared: Shared, why: str) -> Forecast:
    ends = f"the rollout of revision {shared.new.number} would end" + (f" ({why.splitlines()[0]})" if why else "")
    if shared.old is None:
        return Forecast(0, [f"{ends}; there is no earlier release to return to, so its objects would stay"])
    head = f"{ends}, and all users would return to revision {shared.old.number}"
    return Forecast(shared.old.number, [head, *_versions(shared, forward=False)])


def _versions(shared: Shared, forward: bool) -> list[str]:
    """Name only the services of this rollout: the others may be in one of their own."""
    old, new = ([each for each in side if part_of(each) in shared.parts] for side in (shared.before, shared.after))
    return served.lines(old, new, check=True) if forward else served.lines(new, old, check=True)


def _shares(shared: Shared, verb: str) -> Iterator[str]:
    new = served.versions(shared.after)
    for name, stage in shared.state.services.items():
        if name in new:
            weight = stage.weight if stage.strategy.beside else 100
            yield f"{name} {new[name].tag or new[name].image} would {verb} {weight} % of its users"
