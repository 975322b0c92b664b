# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the routine statements at an image that no gate needs any more. Pure functions.

Each merge, scan and night repeats what is known of an unchanged image. Gates ask since when a result holds, and when it
was last stated. So the first and the last statement of a series stay, and those beside its last breaks. A scan, a
night or a deployment repeats in ``earlier`` what the gates need of the earlier ones, so these can go.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import findings, nights, sightings
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact

_SERIES: Mapping[str, tuple[str, ...]] = {
    "built": ("source", "builder"),
    "deployed": (),
    "scanned": ("scanner", "sample"),
    "slept": (),
    "tested": ("suite", "passed"),
    "verified": ("passed", "description"),
}
"""The routine types. A series has one signer, one environment, and equal values of these fields."""
ROUTINE = tuple(_SERIES)
READ = (*ROUTINE, "promoted", "running")
LINKED = ("deployed", "scanned", "slept")
NEWEST = 20
"""Verifications of each signer in each environment that stay anyway: each names the versions that it was made for."""
OPEN_NIGHTS = 14
"""Nights whose morning stays known without a stated end. An older one lasts until the next, so a soak counts less."""


def linked(new: Fact, own: Sequence[Fact]) -> Mapping[str, Any]:
    """Add what a statement must tell once the earlier ones of its series are gone. ``own``: its signer's, in order."""
    predicate, earlier = new.predicate, [fact for fact in own if _series(fact) == _series(new)]
    if not earlier:
        return predicate
    if new.type == "slept":
        told = nights.told([*(fact.predicate for fact in earlier), *(predicate.get("earlier") or ())])
        return {**predicate, "earlier": [{"since": stamp(at), "until": stamp(until)} for at, until in told.items()]}
    if new.type == "scanned":
        return _with_earlier_findings(new, earlier)
    return _with_gaps(new, earlier)


def _with_gaps(new: Fact, earlier: Sequence[Fact]) -> Mapping[str, Any]:
    """Another image may have run in a revision between two deployments, so the time of the second must stay known."""
    before, now = earlier[-1].predicate["release"], new.predicate["release"]
    has_gap = before.isdecimal() and now.isdecimal() and int(now) != int(before) + 1
    more = {"after_gap": has_gap, "earlier": sorted({time for fact in earlier for time in _gaps(fact)})}
    return {**new.predicate, **{name: value for name, value in more.items() if value}}


def _gaps(fact: Fact) -> set[str]:
    own = [stamp(fact.time)] if fact.predicate.get("after_gap") else []
    return {*own, *(fact.predicate.get("earlier") or ())}


def with_earlier_deployments(facts: Sequence[Fact]) -> list[Fact]:
    """Add the deployments that only later ones still tell."""
    told = ((fact, time) for fact in facts if fact.type == "deployed" for time in fact.predicate.get("earlier") or ())
    once = {(fact.digest, fact.environment, fact.by, time): fact for fact, time in told}
    return [*facts, *(replace(fact, time=timestamps.parse(time)) for (*_, time), fact in once.items())]


def _with_earlier_findings(new: Fact, earlier: Sequence[Fact]) -> Mapping[str, Any]:
    """A finding counts from the first scan that has it, and its grace from the first that knows its fix."""
    own = sightings.told([replace(new, predicate={**new.predicate, "earlier": ()})])
    more = sorted(each for each in sightings.told([*earlier, new]).items() if each not in own.items())
    listed = [{"id": name, "package": package, "fix_seen": stamp(time)} for (name, package), time in more]
    return {**new.predicate, "earlier": listed} if listed else new.predicate


def outdated(facts: Sequence[Fact]) -> set[str]:
    """Return the references of the statements that can go. ``facts``: those of the types in ``READ``, oldest first."""
    series: dict[tuple[object, ...], list[Fact]] = defaultdict(list)
    verifications: dict[tuple[str, str], list[Fact]] = defaultdict(list)
    for fact in (each for each in facts if each.type in _SERIES):
        series[_series(fact)].append(fact)
        if fact.type == "verified":
            verifications[fact.by, fact.environment].append(fact)
    gone = {fact.reference for each in series.values() for fact in _repeats(each, facts)}
    return gone - {fact.reference for each in verifications.values() for fact in each[-NEWEST:]}


def _series(fact: Fact) -> tuple[object, ...]:
    return fact.type, fact.by, fact.environment, *(fact.predicate.get(name) for name in _SERIES[fact.type])


def _repeats(series: Sequence[Fact], facts: Sequence[Fact]) -> Iterable[Fact]:
    kind, here = series[0].type, [fact for fact in facts if fact.environment == series[0].environment]
    if kind == "slept":
        return _nights_told_again(series)
    if kind == "scanned":
        return _scans_told_again(series)
    if kind == "verified":
        return _inner(series, sorted([*_open_nights(here, series[0].by), *_interruptions(series, here)]))
    if kind == "deployed":
        breaks = [*_open_nights(here, series[0].by), *(each.time for each in here if each.type == "running")]
        return (fact for fact in _inner(series, sorted(breaks)) if _gaps(fact) <= _gaps(series[-1]))
    return _inner(series, ())


def _inner(series: Sequence[Fact], breaks: Sequence[datetime]) -> Iterator[Fact]:
    """Yield each statement between two others, unless the series breaks between these."""
    for before, fact, after in zip(series, series[1:], series[2:], strict=False):
        # A time has whole seconds, so the order within one is unknown.
        if fact.time < series[-1].time and bisect_left(breaks, before.time) == bisect_right(breaks, after.time):
            yield fact


def _open_nights(facts: Sequence[Fact], signer: str) -> list[datetime]:
    """Return the begins of the last nights whose end this signer has not stated. A policy may trust no other."""
    slept = [fact for fact in facts if fact.type == "slept"]
    ends = nights.told(fact.predicate for fact in slept if fact.by == signer)
    begins = nights.told(fact.predicate for fact in slept)
    return sorted(since for since in begins if not ends.get(since))[-OPEN_NIGHTS:]


def _interruptions(series: Sequence[Fact], facts: Sequence[Fact]) -> Iterable[datetime]:
    """Return the times at which a soak may begin or end: at the last failure, and the last of each other description.

    Each signer has its own, because it is unknown here whom a policy trusts.
    """
    own, last = _result(series[0]), dict[tuple[object, ...], datetime]()
    for fact in facts:
        if fact.type in ("verified", "promoted", "running") and fact.time < series[-1].time and _result(fact) != own:
            last[fact.type, fact.by, *_result(fact)] = fact.time
    return last.values()


def _result(fact: Fact) -> tuple[object, object]:
    said = fact.predicate["after"] if fact.type == "promoted" else fact.predicate
    return said.get("passed", True), str(said.get("description") or "")


def _nights_told_again(series: Sequence[Fact]) -> Iterator[Fact]:
    newest = max(series, key=lambda fact: (fact.time, len(fact.predicate.get("earlier") or ())))
    known = nights.told([newest.predicate])
    for fact in series:
        own = nights.told([fact.predicate])
        if fact is not newest and all(since in known and until in (None, known[since]) for since, until in own.items()):
            yield fact


def _scans_told_again(series: Sequence[Fact]) -> Iterator[Fact]:
    """The newest scan stays, and the newest complete one. So does one with news that these don't repeat."""
    complete = [fact for fact in series if not findings.read(fact).unknown]
    last = {series[-1].time, *(fact.time for fact in complete[-1:])}
    known = sightings.told(fact for fact in series if fact.time in last)
    for fact in (each for each in series if each.time not in last):
        more = sightings.told([fact], known)
        if more == known:
            yield fact
        known = more
