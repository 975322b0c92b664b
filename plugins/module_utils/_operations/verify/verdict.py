# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Join the checks of a service into the verdict that is signed at its image. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Covered, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement

ANSWER, UPTIME, JOBS = "answer", "uptime", "jobs"
OF_THE_SERVICE = (ANSWER, UPTIME)
"""The checks that tell whether the program works. The others pass for a broken one, too."""


@dataclass(frozen=True)
class Verification(Covered):
    """GOOD and BAD are signed; UNKNOWN is not. ``requests`` and ``ca``: for a run that asks the service again.

    ``answers``: the status, type and size of its pages, as ``Survey.to_json`` writes them.
    ``schema``: what the migrations up to this image have changed, as ``Trail.to_json`` writes it.
    """

    service: str
    image: str
    verdict: Verdict
    reason: str
    requests: tuple[Request, ...] = ()
    ca: str = ""
    answers: tuple[Mapping[str, Any], ...] = ()
    schema: Mapping[str, Any] | None = None

    @property
    def good(self) -> bool:
        return self.verdict is Verdict.GOOD


def of(
    service: str,
    image: str,
    checks: Mapping[str, Judgement],
    excused: Sequence[str] = (),
    requests: Sequence[Request] = (),
) -> Verification:
    """``checks``: by name. ``excused``: those that failed while the machine was busy enough to cause that."""
    passed = [name for name, judgement in checks.items() if judgement.verdict == PASS]
    failed = [name for name, judgement in checks.items() if judgement.verdict == FAIL]
    unknown = [name for name, judgement in checks.items() if judgement.verdict == UNKNOWN]
    for name in (ANSWER, JOBS):
        if name in unknown and not checks[name].tried:
            unknown.remove(name)  # it has no route or job, or its gaps say more
    gaps = [gap for judgement in checks.values() for gap in judgement.gaps]
    coverage = Coverage.of(*passed, without=[*gaps, *unknown])
    if failed:
        verdict, reason = Verdict.BAD, "; ".join(f"{name}: {checks[name].reason}" for name in failed)
    elif doubt := _doubt(passed, unknown, excused):
        verdict, reason = Verdict.UNKNOWN, doubt
    else:
        verdict, reason = Verdict.GOOD, coverage.told(f"examined: {', '.join(passed)}")
    sent = tuple(request for request in requests if not request.off)
    return Verification(service, image, verdict, reason, sent, coverage=coverage)


def _doubt(passed: Sequence[str], unknown: Sequence[str], excused: Sequence[str]) -> str:
    """Return why checks without a failure are no pass."""
    if excused:
        return f"{' and '.join(excused)} failed on a busy machine"
    if open_checks := [name for name in OF_THE_SERVICE if name in unknown]:
        return f"{' and '.join(open_checks)} had no result"
    return "" if set(OF_THE_SERVICE).intersection(passed) else "no check has examined the service itself"
