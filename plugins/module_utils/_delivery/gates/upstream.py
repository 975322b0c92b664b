# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that a digest comes from the previous environment, so that none is skipped."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting, check_upstream
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    LOOK_BEFORE,
    RELEASES,
    SKEW,
    Candidate,
    Facts,
    Verdict,
    allow,
    deny,
    past,
    short,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import NAMES

GATE = "upstream"


@dataclass(frozen=True)
class Upstream:
    """``environment``: the previous one, empty for the first. ``by``: signers that are trusted to record deployments there."""

    environment: str
    by: frozenset[str]


def gate(part: Upstream, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    if candidate.upstream != part.environment:
        given = f"comes from {candidate.upstream}" if candidate.upstream else "comes from no environment"
        return deny(GATE, "wrong_upstream", f"{given}, but {candidate.environment} accepts promotions from {part.environment or 'no other environment'}")
    if not part.environment:
        return allow(GATE, f"{candidate.environment} is the first environment")
    if seen := _seen(part.environment, candidate.digest, facts, now):
        return allow(GATE, seen)
    found = [fact for type_ in ("deployed", "promoted") for fact in facts.of(type_, candidate.digest, {part.environment})]
    found = [fact for fact in found if fact.by in part.by and fact.time <= now + SKEW]
    if found:
        last = max(found, key=lambda fact: fact.time)
        return allow(GATE, f"was {last.type} in {part.environment} at {past(last.time)} by {last.by}")
    if why := facts.why_unknown(FACTS, candidate.digest) or facts.why_unknown(RELEASES, part.environment):
        return unknown(GATE, f"whether {short(candidate.digest)} was in {part.environment}", why)
    return deny(GATE, "skipped", f"{short(candidate.digest)} has never been in {part.environment}: promote it there first")


def _seen(environment: str, digest: str, facts: Facts, now: datetime) -> str:
    """Say when a digest has run there, by its stay or by the running release; empty if neither tells."""
    running, stay = facts.releases.get(environment), facts.stays.get(digest)
    version = f" as {running.version}" if running and running.digest == digest else ""
    if stay is None:
        return f"runs in {environment}{version} since {past(running.since)}" if running and version else ""
    if stay.since is None or stay.since > now + SKEW:
        return ""
    if stay.until is None:
        return f"runs in {environment}{version} since {past(stay.since)}"
    return f"ran in {environment}{version} until {past(stay.until)}{'' if stay.gone else ', at least'}"


def _read(setting: Setting) -> Upstream:
    """The previous environment signs its deployments and its verifications with the same key."""
    verifiers = setting.root.at("gates", "verified").signers()
    return Upstream(setting.root.get("from", ""), frozenset(setting.get("by", verifiers)))


DEFINITION = Gate(
    GATE,
    schema=mapping({"by": NAMES}),
    check=check_upstream,
    read=_read,
    judge=gate,
    awaited=("skipped",),
    passed_before=("skipped",),
    always=True,
    bypass="opens",
    remedy=lambda code: LOOK_BEFORE if code == "skipped" else None,
)
