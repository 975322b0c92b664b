# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the version of a candidate, also against the other candidates for the same release."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping, text
from ansible_collections.slipway.platform.plugins.module_utils._base.versions import release
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.calver import DEFAULT, read_format
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import KINDS, Kind, Scheme, Tag
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import rejected, soak, verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.interface import Gate, Setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import (
    FACTS,
    RELEASES,
    SKEW,
    TAGS,
    Candidate,
    Fact,
    Facts,
    Verdict,
    allow,
    deny,
    past,
    short,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.schema import choices

GATE = "versions"


@dataclass(frozen=True)
class Versions:
    """``accept``: the kinds of tags that this environment accepts. The other fields decide whether a release candidate could be released."""

    scheme: Scheme
    accept: tuple[Kind, ...]
    rejected: rejected.Rejected
    verified: verified.Verified | None
    soak: soak.Soak | None


def gate(part: Versions, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    tag = release.form(candidate.version, part.scheme, part.accept)
    if isinstance(tag, release.Refusal):
        return deny(GATE, tag.code, tag.reason)
    for kind, what, of in ((TAGS, "the tags of", candidate.repository), (RELEASES, "what runs in", candidate.environment)):
        if why := facts.why_unknown(kind, of):
            return unknown(GATE, f"{what} {of}", why)
    if refusal := release.taken(tag, candidate.digest, part.scheme, facts.tags):
        return deny(GATE, refusal.code, refusal.reason)
    return _back(candidate, facts, now) if candidate.rollback else _forward(part, tag, candidate, facts, now)


def _forward(part: Versions, tag: Tag, candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    running = facts.releases.get(candidate.environment)
    if running is not None:
        if running.version == tag.text and running.digest == candidate.digest:
            return allow(GATE, f"{tag.text} already runs in {candidate.environment}", "unchanged")
        if refusal := release.order(tag, candidate.digest, part.scheme, running.version, running.digest):
            return deny(GATE, refusal.code, refusal.reason)
    if tag.kind == "release":
        for rival in release.rivals(tag, candidate.digest, part.scheme, facts.tags):
            if why := facts.why_unknown(FACTS, facts.tags[rival.text]):
                return unknown(GATE, f"the attestations on {rival.text}", why)
    refusal = release.highest(tag, candidate.digest, part.scheme, facts.tags, lambda digest: _hindrance(part, replace(candidate, digest=digest), facts, now))
    if refusal:
        return deny(GATE, refusal.code, refusal.reason)
    before = f" after {running.version}" if running else ""
    return allow(GATE, f"{tag.text} is {'the highest candidate that may be released' if tag.kind == 'release' else release.KIND_TEXT[tag.kind]}{before}")


def _hindrance(part: Versions, rival: Candidate, facts: Facts, now: datetime) -> str:
    """Return the reason why a candidate for the same release could not be released; empty if it could."""
    verdicts = [rejected.gate(part.rejected, rival, facts, now)]
    if part.verified:
        verdicts.append(verified.gate(part.verified, rival, facts, now))
    if part.soak:
        verdicts.append(soak.gate(part.soak, rival, facts, now))
    return next((verdict.reason for verdict in verdicts if verdict.outcome != "allow"), "")


def _back(candidate: Candidate, facts: Facts, now: datetime) -> Verdict:
    """Allow a rollback only to a digest that was promoted to this environment before."""
    record = recorded(candidate, facts, now)
    if record is not None:
        return allow(GATE, f"rollback to {candidate.version}, promoted to {candidate.environment} at {past(record.time)} by {record.by}", "rollback")
    if why := facts.why_unknown(FACTS, candidate.digest):
        return unknown(GATE, f"the records of {short(candidate.digest)}", why)
    reason = f"{short(candidate.digest)} was never promoted to {candidate.environment}: a rollback needs a recorded release"
    return deny(GATE, "not_recorded", reason)


def recorded(candidate: Candidate, facts: Facts, now: datetime) -> Fact | None:
    """Return the newest record of the candidate's digest in its environment."""
    found = [fact for fact in facts.of("promoted", candidate.digest, {candidate.environment}) if fact.time <= now + SKEW]
    return found[-1] if found else None


def _check(setting: Setting) -> Iterator[Problem]:
    if setting.get("scheme") == "calver":
        yield from setting.at("format").check_with(read_format)
    elif setting.at("format").given:
        yield setting.at("format").wrong_key("is for calendar versions", "write scheme: calver")


def _read(setting: Setting) -> Versions:
    scheme = Scheme(read_format(setting.get("format", DEFAULT)) if setting.get("scheme") == "calver" else None)
    accept = tuple(kind for kind in KINDS if kind in setting.get("accept", KINDS))
    rejections = rejected.read(rejected.DEFINITION.setting(setting))
    return Versions(scheme, accept, rejections, verified.DEFINITION.part(setting), soak.DEFINITION.part(setting))


_FORMAT = text("a format of calendar versions, for example YYYY.0M.MICRO", minLength=1)
_SCHEMA = mapping({"scheme": {"enum": ["semver", "calver"]}, "format": _FORMAT, "accept": choices(KINDS)})
DEFINITION = Gate(
    GATE,
    schema=_SCHEMA,
    check=_check,
    read=_read,
    judge=gate,
    always=True,
    top=True,
    bypass="opens",
)
