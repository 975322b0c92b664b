# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings as modules return them: everything that needs attention, and nothing else."""

from __future__ import annotations

from datetime import UTC, datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Finding, Verdict, attention


def test_what_is_good_needs_no_attention_and_the_unknown_does() -> None:
    at = datetime(2026, 12, 1, 10, tzinfo=UTC)
    found = attention(Finding(f"hello-{verdict}", "readiness", verdict, "why", at, {"pods": 2}) for verdict in Verdict)
    assert [each["verdict"] for each in found] == ["bad", "not yet", "unknown"]
    assert found[0] == {"subject": "hello-bad", "check": "readiness", "verdict": "bad", "reason": "why", "time": "2026-12-01T10:00:00Z"}
