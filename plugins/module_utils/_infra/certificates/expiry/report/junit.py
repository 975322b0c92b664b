# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A JUnit report for CI systems, with a suite for each source and a test case for each row. Pure.

Critical, expired and unknown are failures. A warning passes, with its reason in the output.
"""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base import junit
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Row, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.report import title

FAILURES = (Verdict.EXPIRED, Verdict.CRITICAL, Verdict.UNKNOWN)


def text(rows: Sequence[Row]) -> str:
    """Return the file's content."""
    suites = []
    for source in sorted({row.source for row in rows}):
        cases = [_case(row) for row in rows if row.source == source]
        suites.append(({"name": source, **junit.totals(cases), "time": "0"}, cases))
    totals = junit.totals([case for _, cases in suites for case in cases])
    del totals["skipped"]
    return junit.text({"name": "certificates", **totals, "time": "0"}, suites)


def _case(row: Row) -> junit.Case:
    named = {"classname": f"certificates.{row.source}", "name": title(row), "time": "0"}
    said = "\n".join(f"{problem.code}: {problem.text}" for problem in row.problems)
    if row.verdict not in FAILURES:
        return junit.Case(named, said)
    first = row.reasons[0] if row.reasons else str(row.verdict)
    return junit.Case(named, said, "failure", {"type": row.verdict, "message": first})
