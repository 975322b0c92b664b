# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that a recent drill restored the data of the environment itself, before a new version can damage it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    DRILLS,
    SKEW,
    Candidate,
    Fact,
    Facts,
    Remedy,
    Verdict,
    allow,
    allow_within,
    deny,
    names,
    past,
    span,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import DURATION, NAMES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.verified import passed

GATE = "restored"
MEASURES = {"rpo": "RPO", "files_rpo": "RPO of files", "rto": "RTO"}
"""The keys of the limits in a policy, and their names for people. A statement has each as ``<key>_seconds``."""
MAX_AGE = timedelta(days=7)
_NEXT = "run a drill"


@dataclass(frozen=True)
class Restored:
    """``by``: trusted signers. ``limits``: the most that the drill may have measured, by the keys of ``MEASURES``."""

    by: frozenset[str]
    max_age: timedelta = MAX_AGE
    limits: Mapping[str, timedelta] = field(default_factory=dict)


def gate(part: Restored, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    if candidate.rollback:
        return allow(GATE, "a rollback needs no drill", "rollback")
    if facts.empty:
        return allow(GATE, f"{candidate.environment} runs no release yet, so it has nothing to restore", "empty")
    if why := facts.why_unknown(DRILLS, candidate.environment):
        return unknown(GATE, f"the drills of {candidate.environment}", why)
    counted = [drill for drill in facts.drills if not passed(drill) or (drill.by in part.by and drill.time <= now + SKEW)]
    if not counted:
        return deny(GATE, "not_restored", f"no drill of {candidate.environment} is signed by {names(part.by)}{_uncounted(facts.drills, now)}; {_NEXT}")
    return _judge(part, counted[-1], _uncounted(facts.drills[facts.drills.index(counted[-1]) + 1 :], now), now)


def measured(drill: Fact) -> dict[str, timedelta]:
    """Return the measures of a drill. It lacks the RPO of a kind of data that the environment does not have."""
    return {key: timedelta(seconds=seconds) for key in MEASURES if (seconds := drill.predicate.get(f"{key}_seconds")) is not None}


def figures(drill: Fact) -> str:
    return ", ".join(f"{MEASURES[key]} {exact(time)}" for key, time in measured(drill).items())


def coverage(drill: Fact) -> Coverage:
    """Return the gaps that a drill has named. An attestation without ``not_examined`` names none."""
    return Coverage.of(without=map(printable, drill.predicate.get("not_examined") or ()))


def cause(drill: Fact) -> str:
    """Return the first problem of a failed drill, and the number of the others."""
    first, *others = drill.predicate.get("problems") or ["it names no cause"]
    return f"{first} (and {len(others)} more)" if others else str(first)


def _judge(part: Restored, last: Fact, later: str, now: datetime) -> Verdict:
    """A failure counts whoever recorded it, also without a signature: it can only close the gate."""
    when = f"at {past(last.time)}"
    if not passed(last):
        return deny(GATE, "drill_failed", f"the drill {when} failed, so earlier ones no longer count: {cause(last)}{later}; repair that, and {_NEXT}")
    if now - last.time > part.max_age:
        return deny(GATE, "drill_too_old", f"last restored {when}, {span(now - last.time)} ago; the limit is {exact(part.max_age)}{later}; {_NEXT}")
    if missed := "; ".join(_missed(part, last)):
        return deny(GATE, "objective_missed", f"the drill {when} {missed}{later}")
    said = "; ".join(filter(None, (f"restored {when} by {last.by}", figures(last))))
    return allow_within(coverage(last), GATE, said)


def _missed(part: Restored, drill: Fact) -> Iterator[str]:
    found = measured(drill)
    for key, limit in part.limits.items():
        if key in found and found[key] > limit:
            yield f"measured an {MEASURES[key]} of {exact(found[key])}, and the limit is {exact(limit)}"
        elif key == "rto" and key not in found:
            yield "measured no RTO"


def _uncounted(drills: Sequence[Fact], now: datetime) -> str:
    """Say why the newest of these passes does not count."""
    if not drills:
        return ""
    last = drills[-1]
    why = "is from the future" if last.time > now + SKEW else f"is signed by {last.by}" if last.by else "has no signature by a key of the policy"
    return f"; the pass at {past(last.time)} does not count, because it {why}{'' if last.by else ' (see promotion_signer in the inventory)'}"


def _read(setting: Setting) -> Restored:
    by = frozenset(setting.get("by", setting.root.at("records").signers()))
    limits = {key: limit for key in MEASURES if (limit := setting.period(key, None)) is not None}
    return Restored(by, setting.period("max_age", MAX_AGE), limits)


_FIELDS = {"by": NAMES, "max_age": DURATION, **dict.fromkeys(MEASURES, DURATION)}
_LACKING, _BAD = ("not_restored", "drill_too_old"), ("drill_failed", "objective_missed")
DEFINITION = Gate(
    GATE,
    schema={**mapping(_FIELDS), "x-expected": f"{{}} or a map of {', '.join(_FIELDS)}"},
    read=_read,
    needs=lambda _: [DRILLS],
    judge=gate,
    awaited=(*_LACKING, *_BAD),
    bypass="opens",
    remedy=lambda code: Remedy("drill", routine=code in _LACKING) if code in (*_LACKING, *_BAD) else None,
)
