# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records of checks that others can repeat: the request, the raw response without secrets, the time, and the verdict."""

from __future__ import annotations

import json
import textwrap
from collections.abc import Iterable, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored
from ansible_collections.slipway.platform.plugins.module_utils._base import table as _table
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Finding, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

FORMAT = stored.Format("evidence")
PASS, FAIL, UNKNOWN = "PASS", "FAIL", "UNKNOWN"
_MEANING = {PASS: Verdict.GOOD, FAIL: Verdict.BAD, UNKNOWN: Verdict.UNKNOWN}
_HEAD = ("VERDICT", "CHECK", "CLAIM")
_CLAIM_AT = len("VERDICT  admission  ")


@dataclass(frozen=True)
class Judgement:
    """A verdict with its reason. UNKNOWN means that the check had no result; it never counts as a pass.

    ``tried``: False if the check does not apply to the service. ``stall``: seconds for which a machine has to stall to cause this failure (busy.py);
    None if it can't. ``gaps``: what it has left out. ``log``: lines of a failing pod, which are shown and not stored.
    """

    verdict: str
    reason: str
    tried: bool = True
    stall: float | None = None
    gaps: tuple[str, ...] = ()
    log: tuple[str, ...] = ()


@dataclass(frozen=True)
class Evidence:
    """The check of a service. ``seen``: the observations (JSON). ``asked`` and ``replay``: steps and commands for readers. ``at``: ISO 8601 in UTC."""

    check: str
    subject: str
    claim: str
    verdict: str
    reason: str
    at: str
    seconds: float
    cluster: str
    images: tuple[str, ...] = ()
    asked: tuple[str, ...] = ()
    seen: dict[str, Any] = field(default_factory=dict)
    replay: tuple[str, ...] = ()

    @property
    def file_name(self) -> str:
        return _file_name(self.subject, self.check)


def _file_name(subject: str, check: str) -> str:
    return f"{subject}.{check}.json".replace("/", ".")


def read(folder: Path, subject: str, check: str) -> Evidence | None:
    """Return the stored record of a check, or None if there is none. Raise ``InvalidInput`` for a damaged one, which could be a failure."""
    path = folder / _file_name(subject, check)
    try:
        value = read_json(path.read_bytes(), str(path))
        value = FORMAT.open(value, value.get(stored.FIELD), str(path))
        found = Evidence(**{each.name: value[each.name] for each in fields(Evidence) if each.name in value})
        if found.verdict not in _MEANING or datetime.fromisoformat(found.at).tzinfo is None or not isinstance(found.seen, dict):
            raise ValueError(path)
        return replace(found, reason=str(found.reason), images=tuple(map(str, found.images)))
    except FileNotFoundError:
        return None
    except (OSError, AttributeError, TypeError, ValueError):
        raise InvalidInput(f"{path} can't be read as evidence; repeat the check {check}, which replaces it") from None


def write(folder: Path, evidence: Evidence) -> Path:
    """Store the record in ``folder``. It replaces the previous record of the same check atomically."""
    files.make_private_folder(folder)
    path = folder / evidence.file_name
    files.write(path, json.dumps({stored.FIELD: FORMAT.version, **asdict(evidence)}, indent=2, ensure_ascii=False) + "\n")
    return path


def table(records: Sequence[Evidence], width: int = 118) -> list[str]:
    """Format the records for a terminal of ``width`` columns: verdict, check and claim, with the reason below."""
    rows: list[tuple[str, str, str]] = []
    for record in records:
        rows.append((record.verdict, record.check, f"{record.subject}: {record.claim}"))
        reason = textwrap.wrap(record.reason, width - _CLAIM_AT, break_long_words=False, break_on_hyphens=False)
        rows += [("", "", line) for line in reason]
    counts = count(records)
    return [*_table.lines(_HEAD, rows), f"{counts[PASS]} passed, {counts[FAIL]} failed, {counts[UNKNOWN]} unknown"]


def findings(records: Iterable[Evidence]) -> tuple[Finding, ...]:
    """Return the verdict of each check."""
    return tuple(map(_finding, records))


def _finding(one: Evidence) -> Finding:
    at, examined = datetime.fromisoformat(one.at), Coverage.of(f"{one.check} of {one.subject}")
    return Finding(one.subject, one.check, _MEANING[one.verdict], one.reason, at, asdict(one), coverage=examined)


def count(records: Iterable[Evidence]) -> dict[str, int]:
    counts = {PASS: 0, FAIL: 0, UNKNOWN: 0}
    for record in records:
        counts[record.verdict] += 1
    return counts
