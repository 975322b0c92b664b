# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The outcome of a drill: its findings, its measured times, the statement for the gate, and the table for people. Pure."""

from __future__ import annotations

import hashlib
import json
import math
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Bucket, Folder, Objectives
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Fingerprint, Item, differences, listed
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Finding, Verdict, attention
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

ENVIRONMENT = "environment"
"""The subject of the checks that belong to no target and no service."""
_NAMED = 3
_WORDS = {Verdict.BAD: "FAILED", Verdict.UNKNOWN: "UNKNOWN", Verdict.NOT_YET: "see warning", Verdict.GOOD: "good"}


@dataclass
class Measured:
    """The figures of a target; None until its step has passed. ``logged``: the store has its log, so the objective ``rpo`` applies, and not ``files_rpo``."""

    target: BackupTarget
    logged: bool = False
    point: str = ""
    rpo: float | None = None
    rto: float | None = None
    fingerprint: Fingerprint | None = None

    @property
    def count(self) -> int:
        return sum(item.count for item in (self.fingerprint or {}).values())

    @property
    def sha256(self) -> str:
        items = [(name, item.count, item.hash) for name, item in sorted((self.fingerprint or {}).items())]
        return "" if self.fingerprint is None else hashlib.sha256(json.dumps(items).encode()).hexdigest()


@dataclass
class Outcome:
    """The steps of a drill fill it. ``key``: whose key opened the store. ``recovery``: seconds of the steps that a real recovery has, too."""

    environment: str
    key: str
    clock: Clock
    started: datetime
    history: str = ""
    targets: list[Measured] = field(default_factory=list)
    images: dict[str, str] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    recovery: float = 0.0
    blocked: bool = False

    def note(self, subject: str, check: str, coverage: Coverage, problems: Sequence[str] = ()) -> None:
        """Record a check of the things in ``coverage``: as good, or with each of its problems."""
        told = [(Verdict.BAD, problem) for problem in problems] or [(Verdict.GOOD, "")]
        self.findings += [Finding(subject, check, *each, self.clock.now(), {}, coverage=coverage) for each in told]

    def mark(self, subject: str, check: str, verdict: Verdict, reasons: Sequence[str], left_out: str = "") -> None:
        """Record why a check could not be made, or warn about its limits."""
        gap, now = Coverage.of(without=[left_out]), self.clock.now()
        self.findings += [Finding(subject, check, verdict, reason, now, {}, coverage=gap) for reason in reasons]

    def coverage(self, subject: str) -> Coverage:
        return sum((each.coverage for each in self.findings if each.subject == subject), Coverage())

    def gaps(self) -> list[str]:
        """Return all that the drill has left out, each with its subjects."""
        found: dict[str, list[str]] = {}
        for subject in dict.fromkeys(each.subject for each in self.findings):
            for gap in self.coverage(subject).unexamined:
                found.setdefault(gap, []).append(subject)
        return [f"{gap} [{listed(subjects)}]" for gap, subjects in found.items()]

    @contextmanager
    def checking(self, check: str, *subjects: str) -> Iterator[None]:
        """Record an error in the block as a failed or unknown check, and go on: a broken target must not hide the state of the others."""
        try:
            yield
        except SlipwayError as error:
            # A service must start in time. The drill's own pods say nothing about the backups by being late.
            late = check != "start" and error.facts.get("expired")
            verdict = Verdict.UNKNOWN if late or availability.is_missing(error) else Verdict.BAD
            self.blocked |= isinstance(error, Busy)
            for subject in subjects:
                self.mark(subject, check, verdict, [error.message])

    @contextmanager
    def recovering(self) -> Iterator[None]:
        began = self.clock.monotonic()
        try:
            yield
        finally:
            self.recovery += self.clock.monotonic() - began

    def failures(self) -> list[Finding]:
        return [each for each in self.findings if each.verdict is Verdict.BAD]

    def _not_good(self, subject: str = "") -> list[Finding]:
        return [each for each in self.findings if each.verdict in (Verdict.BAD, Verdict.UNKNOWN) and subject in ("", each.subject)]

    def has_failed(self, check: str) -> bool:
        """Tell whether a check has failed or is unknown, for any subject."""
        return any(each.check == check for each in self._not_good())

    def check_known(self) -> None:
        """Raise ``Unreachable`` if the drill has neither passed nor failed, so that nobody records it. A failure counts beside a check without an answer."""
        if not self._not_good() or self.failures():
            return
        said = f"{self.report()}\nNothing was recorded or signed, so the last drill still counts. Repeat the drill"
        if self.blocked:
            raise Busy(f"the outcome of the drill is unknown, because others were in its way:\n{said} later.", **NOT_YET)
        cause = "the outcome of the drill is unknown, because a check got no answer"
        raise Unreachable(f"{cause}:\n{said} when the cluster and the backup storage answer.")

    def warnings(self) -> list[str]:
        """Return the limits of this drill and of the backups, which the inventory has chosen."""
        return [_line(each) for each in self.findings if each.verdict is Verdict.NOT_YET]

    def judge(self, objectives: Objectives) -> None:
        """Compare the measured times with the objectives."""
        for each in self.targets:
            if each.rpo is not None:
                name, most = ("rpo", objectives.rpo) if each.logged else ("files_rpo", objectives.files_rpo)
                over = _over("its newest data in the backup storage was {} old", each.rpo, name, most)
                self.note(each.target.name, "RPO", Coverage.of("the age of its newest data"), over)
        if self.rto is not None:
            over = _over("the recovery took {}", self.rto, "rto", objectives.rto)
            self.note(ENVIRONMENT, "RTO", Coverage.of("the time to restore and start"), over)

    @property
    def rto(self) -> float | None:
        """None unless all targets and services came back: a recovery that fails is not a fast one."""
        back = self.targets and all(each.rto is not None for each in self.targets) and not self.has_failed("start")
        return self.recovery if back else None

    def rpo(self, logged: bool) -> float | None:
        ages = [each.rpo for each in self.targets if each.logged == logged]
        return None if None in ages else max((age for age in ages if age is not None), default=None)

    @property
    def passed(self) -> bool:
        return not self._not_good() and all(each.fingerprint is not None for each in self.targets)

    def to_json(self) -> dict[str, Any]:
        return {
            "environment": self.environment,
            "history": self.history,
            "started": stamp(self.started),
            "finished": stamp(self.clock.now()),
            "passed": self.passed,
            "key": self.key,
            "rpo_seconds": _rounded(self.rpo(True)),
            "files_rpo_seconds": _rounded(self.rpo(False)),
            "rto_seconds": _rounded(self.rto),
            "parts": [self._target(each) for each in self.targets],
            "images": self.images,
            # Only the first line: the others quote logs, which may show rows, and the statement is kept for good.
            "problems": [_line(each).partition("\n")[0] for each in self.failures()],
            "not_examined": self.gaps(),
            "findings": [each | {"reason": each["reason"].partition("\n")[0]} for each in attention(self.findings)],
        }

    def _target(self, each: Measured) -> dict[str, Any]:
        return {
            "name": each.target.name,
            "kind": each.target.kind,
            "point": each.point,
            "passed": each.fingerprint is not None and not self._not_good(each.target.name),
            "items": len(each.fingerprint or ()),
            "count": each.count,
            "sha256": each.sha256,
            "rpo_seconds": _rounded(each.rpo),
            "rto_seconds": _rounded(each.rto),
            "examined": list(self.coverage(each.target.name).examined),
            "not_examined": list(self.coverage(each.target.name).unexamined),
        }

    def table(self) -> list[str]:
        """Return a line for each target, and for each other subject of a check. Then name the gaps."""
        rows = [(each.target.name, each.target.kind, *_figures(each), self._result(each.target.name)) for each in self.targets]
        others = dict.fromkeys(each.subject for each in self.findings if each.subject not in {ENVIRONMENT, *(row[0] for row in rows)})
        rows += [(subject, "", "", "", "", "", self._result(subject)) for subject in others]
        worst = max(filter(None, (self.rpo(True), self.rpo(False))), default=None)
        rows.append((ENVIRONMENT, "", "", "", _time(worst), _time(self.rto), self._result(ENVIRONMENT)))
        head = ("SUBJECT", "KIND", "TABLES OR FOLDERS", "ROWS OR FILES", "RPO", "RTO", "CHECKS")
        return [*table.lines(head, rows, right=(2, 3, 4, 5)), *(f"not examined: {each}" for each in self.gaps())]

    def _result(self, subject: str) -> str:
        checks: dict[str, str] = {}
        for verdict, word in reversed(_WORDS.items()):
            checks |= {each.check: word for each in self.findings if (each.subject, each.verdict) == (subject, verdict)}
        named = {word: [check for check in checks if checks[check] == word] for word in _WORDS.values()}
        return "; ".join(f"{word}: {', '.join(names)}" for word, names in named.items() if names)

    def report(self) -> str:
        """Return the failed and unknown checks with their causes, or "". A cause that several subjects share stands once."""
        shared: dict[tuple[str, str], list[str]] = {}
        for each in self._not_good():
            shared.setdefault((each.check + (" is unknown" if each.verdict is Verdict.UNKNOWN else ""), each.reason), []).append(each.subject)
        return printable("\n".join(f"{', '.join(subjects)}, {check}: {reason}" for (check, reason), subjects in shared.items()), lines=True)


def shared_fate(store: Folder | Bucket, aws: Mapping[str, str]) -> list[str]:
    """Name each loss that would take the backups along. ``aws``: the environment's ``account`` and ``region``; empty if it is not in AWS."""
    if not aws or not isinstance(store, Bucket) or store.endpoint:
        return []
    same = {"account": store.account in ("", aws["account"]), "region": store.region == aws["region"]}
    return [
        f"the backups would be lost together with the environment's {name}: set another in {NAME}.store.{name}" for name, is_same in same.items() if is_same
    ]


def compared(source: Fingerprint, copy: Fingerprint) -> list[str]:
    """Return the differences between a source and its restored copy as one problem, or none."""
    found = [f"{printable(name)} {_difference(*sides)}" for name, sides in differences(source, copy).items()]
    more = f"; and {len(found) - _NAMED} more" if len(found) > _NAMED else ""
    return [f"the copy differs from its source: {'; '.join(found[:_NAMED])}{more}"] if found else []


def _difference(source: Item | None, copy: Item | None) -> str:
    if source is None or copy is None:
        return "is missing" if source else "is only in the copy"
    return "has other content" if source.count == copy.count else f"has {copy.count:,} of {source.count:,}"


def _over(text: str, seconds: float, name: str, most: timedelta) -> list[str]:
    allowed = most.total_seconds()
    return [f"{text.format(_time(seconds))}, but {NAME}.objectives.{name} allows {_time(allowed)}"] if seconds > allowed else []


def _line(finding: Finding) -> str:
    return f"{finding.subject}, {finding.check}: {finding.reason}"


def _figures(each: Measured) -> tuple[str, ...]:
    counts = ("-", "-") if each.fingerprint is None else (f"{len(each.fingerprint):,}", f"{each.count:,}")
    return (*counts, _time(each.rpo), _time(each.rto))


def _rounded(seconds: float | None) -> float | None:
    """Round up, so that the statement never promises more than was measured."""
    return None if seconds is None else math.ceil(seconds * 10) / 10


def _time(seconds: float | None) -> str:
    return "-" if seconds is None else exact(seconds)
