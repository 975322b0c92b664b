# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings: the common format for the results of all checks.

Each check has its own verdicts, such as ``expired``, ``PASS``, ``defer`` or ``no``, and a function ``findings`` that converts them:
``_infra.certificates.expiry.report.listing``, ``_operations.verify.evidence``,
``_delivery.promotion.report`` for the gates of a plan, and ``_delivery.promotion.status``.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp


class Verdict(StrEnum):
    """GOOD: no problem. BAD: a problem. NOT_YET: something must happen first, but nothing is broken. UNKNOWN: the check had no result."""

    GOOD = "good"
    BAD = "bad"
    NOT_YET = "not yet"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Finding:
    """``reason`` may be empty for GOOD. ``time``: that of the check, with time zone. ``evidence``: the check's record in JSON, without secrets."""

    subject: str
    check: str
    verdict: Verdict
    reason: str
    time: datetime
    evidence: Mapping[str, Any]


def attention(findings: Iterable[Finding]) -> list[dict[str, Any]]:
    """Return the findings that are not good, as the modules' return value ``findings``."""
    return [
        {"subject": one.subject, "check": one.check, "verdict": str(one.verdict), "reason": one.reason, "time": stamp(one.time)}
        for one in findings
        if one.verdict is not Verdict.GOOD
    ]
