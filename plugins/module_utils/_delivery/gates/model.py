# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Input and output of gates.

A gate is a pure function of a part of the policy, a candidate, the facts and the time. Facts that could not be read are not absent: they are listed in
``Facts.unknown``, and every gate that needs them denies.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any, Literal, Protocol

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration

Outcome = Literal["allow", "deny", "defer"]

# Kinds of facts and keys of ``Facts.unknown``. ``facts:<digest>`` and ``releases:<environment>`` limit a kind to one digest or environment.
FACTS, SIGNATURES, RELEASES, TAGS, DRILLS = "facts", "signatures", "releases", "tags", "drills"
TRIALS = "trials"
KINDS = (FACTS, SIGNATURES, RELEASES, TAGS, DRILLS, TRIALS)
# The statements of the kind ``FACTS`` that tell the findings of the running release.
RUNNING_SCANS = "running scans"

# Tolerance for a signer's clock that is ahead of ours.
SKEW = timedelta(minutes=5)
# Time of other tools' attestations without a time: long ago, so that no age limit is met by accident.
LONG_AGO = datetime(1970, 1, 1, tzinfo=UTC)


class Fact(Protocol):
    """Signed statement of a trusted key about a digest (``_delivery.promotion.attestations.Fact``). ``by``: the name that the policy gives to the key."""

    @property
    def type(self) -> str: ...
    @property
    def digest(self) -> str: ...
    @property
    def environment(self) -> str: ...
    @property
    def time(self) -> datetime: ...
    @property
    def by(self) -> str: ...
    @property
    def predicate(self) -> Mapping[str, Any]: ...
    @property
    def reference(self) -> str: ...


class Signature(Protocol):
    """A signature of the candidate's digest (``_images.signing.cosign.Signature``). It counts if ``problem`` is empty."""

    @property
    def signer(self) -> str: ...
    @property
    def problem(self) -> str: ...


@dataclass(frozen=True)
class Candidate:
    """A digest for promotion to ``environment`` from ``upstream`` ("" for the first environment), as ``version`` (a tag).

    ``rollback``: the version may be older, but must have been promoted to this environment before. ``source``: where the image is, by digest.
    ``destination``: the registry and repository that receive it.
    """

    service: str
    repository: str
    digest: str
    environment: str
    upstream: str
    version: str
    requester: str
    plan: str
    rollback: bool = False
    source: str = ""
    destination: str = ""


@dataclass(frozen=True)
class Release:
    """The release that runs in an environment. ``since``: the time from which this digest has run there without interruption."""

    version: str
    digest: str
    since: datetime


@dataclass(frozen=True)
class Stay:
    """The last time that a digest ran in the previous environment. ``since``: None if no trusted key has promised to tell its end.

    ``until``: it is not known to have run after that; None while it runs. ``gone``: it is known to have left. ``seen``: a trusted key last said that it runs.
    """

    since: datetime | None = None
    until: datetime | None = None
    gone: bool = False
    seen: datetime = LONG_AGO


@dataclass(frozen=True)
class SoakProbeResult:
    """The candidate's answers in the previous environment, just now. Both texts are empty if it has answered.

    ``failure``: what users get in place of an answer. ``unasked``: why that is unknown.
    """

    failure: str = ""
    unasked: str = ""


@dataclass(frozen=True)
class Facts:
    """All facts about a service that gates may use.

    ``facts``: statements on the candidate's digest and on those of ``evaluate.digests_needed``, and the scans of the running release.
    ``signatures``: those of the candidate's digest.
    ``releases``: by environment; an environment that is not listed runs nothing. ``tags``: every tag of the candidate's repository and its digest.
    ``unknown``: why something could not be read, by a key of ``KINDS``, which may be limited to a digest or an environment.
    ``drills``: those of the candidate's environment, in the order of their recording. ``empty``: that environment is known to run no release.
    ``stays``: by digest. A digest has none only if the previous environment's cluster was asked, so that ``releases`` is certain.
    ``probe_result``: None unless the candidate was asked at the end of its soak.
    ``trials``: those on copies of that environment's data, in the order of their recording.
    ``migrating``: the services whose migration the release would run on existing data; None if that is unknown.
    ``same_schema``: those whose migrations are known to have left the schema of the previous environment as it was.
    ``undoes_last``: with GitOps, the candidate is the previous release. It returns as a revision would elsewhere.
    """

    facts: tuple[Fact, ...] = ()
    signatures: tuple[Signature, ...] = ()
    releases: Mapping[str, Release] = field(default_factory=dict)
    tags: Mapping[str, str] = field(default_factory=dict)
    unknown: Mapping[str, str] = field(default_factory=dict)
    drills: tuple[Fact, ...] = ()
    empty: bool = False
    stays: Mapping[str, Stay] = field(default_factory=dict)
    probe_result: SoakProbeResult | None = None
    trials: tuple[Fact, ...] = ()
    migrating: frozenset[str] | None = None
    same_schema: frozenset[str] = frozenset()
    undoes_last: bool = False

    def of(self, type_: str, digest: str, environments: Iterable[str] | None = None) -> list[Fact]:
        """Return the facts of a type about a digest, oldest first. Those of the same second keep their order."""
        wanted = None if environments is None else set(environments)
        found = (fact for fact in self.facts if fact.type == type_ and fact.digest == digest and (wanted is None or fact.environment in wanted))
        return sorted(found, key=lambda fact: fact.time)

    def why_unknown(self, kind: str, of: str) -> str:
        """Return the reason why facts of a kind are unknown for ``of`` (a digest, an environment, a repository); empty if they are known."""
        return self.unknown.get(f"{kind}:{of}") or self.unknown.get(kind) or ""


@dataclass(frozen=True)
class Remedy:
    """The next command for a closed gate: a playbook, here or in the previous environment (``before``).

    ``routine``: it only gathers evidence that is missing or old, so ``ship`` runs it. ``images``: it must name the images.
    """

    playbook: Literal["approve", "drill", "scan", "status", "verify"]
    before: bool = False
    routine: bool = False
    images: bool = False


LOOK_BEFORE = Remedy("status", before=True)
"""Only the previous environment knows how the image gets there."""


@dataclass(frozen=True)
class Verdict:
    """The answer of a gate. ``code`` is for programs, ``reason`` for people. ``next_time`` (UTC): when another try can help.

    ``fixes``: the findings that a team must mend, each with ``id``, ``package`` and the time at which a fix was first ``seen``.
    ``lacks``: the types of the missing attestations. ``advice``: the part of ``reason`` that names the remedy.
    ``silent``: the gate had nothing to judge, so a short plan leaves it out.
    ``unexamined``: what the evidence of an open gate does not cover.
    ``harms``: the names of the losses and breaks that an approval must accept.
    """

    gate: str
    outcome: Outcome
    code: str
    reason: str
    next_time: datetime | None = None
    fixes: tuple[Mapping[str, str], ...] = ()
    remedy: Remedy | None = None
    lacks: tuple[str, ...] = ()
    advice: str = ""
    silent: bool = False
    unexamined: tuple[str, ...] = ()
    harms: tuple[str, ...] = ()


def allow(gate: str, reason: str, code: str = "ok") -> Verdict:
    return Verdict(gate, "allow", code, reason)


def allow_within(coverage: Coverage, gate: str, reason: str, code: str = "ok") -> Verdict:
    """Open a gate, and name what its evidence does not cover."""
    return Verdict(gate, "allow", code, coverage.told(reason), unexamined=tuple(coverage.unexamined))


def nothing_to_judge(gate: str, reason: str) -> Verdict:
    return Verdict(gate, "allow", "ok", reason, silent=True)


def deny(gate: str, code: str, reason: str) -> Verdict:
    return Verdict(gate, "deny", code, reason)


def defer(gate: str, code: str, reason: str, next_time: datetime) -> Verdict:
    return Verdict(gate, "defer", code, reason, next_time.astimezone(UTC))


def unknown(gate: str, what: str, why: str) -> Verdict:
    return deny(gate, "unknown", f"{what} could not be read: {why}")


def moment(time: datetime) -> str:
    """Format a time for people: ``2026-11-21 12:00 UTC``. It is rounded up to the minute, so that nobody returns too early."""
    whole = time.astimezone(UTC).replace(second=0, microsecond=0)
    return f"{whole + timedelta(minutes=1) if whole < time else whole:%Y-%m-%d %H:%M} UTC"


def past(time: datetime) -> str:
    """Format a time that has passed. It is rounded down, or an event of this minute would lie in the future."""
    return moment(time.replace(second=0, microsecond=0))


def span(time: timedelta) -> str:
    """Format a duration for people, rounded down to the minute unless it is shorter: ``2 d 3 h``, ``5 min``, ``12 s``."""
    seconds = int(time.total_seconds())
    return duration(seconds if seconds < 60 else seconds - seconds % 60) if seconds else "0 min"


def short(digest: str) -> str:
    """Shorten a digest for people to its first twelve hex digits."""
    return digest[: digest.find(":") + 13]


def names(values: Iterable[str]) -> str:
    return ", ".join(sorted(set(values))) or "nobody"
