# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Evidence, count, findings, table, write
from support import stored

RECORD = Evidence("network", "hello/hello", "the pod reaches what it needs", PASS, "redis answered", "2026-11-21T12:00:00Z", 1.5, "uid")


def test_a_record_is_one_private_file_and_the_latest_replaces_the_one_before(tmp_path: Path) -> None:
    folder = tmp_path / "evidence"
    first = write(folder, RECORD)
    second = write(folder, Evidence(**{**RECORD.__dict__, "verdict": FAIL}))
    assert first == second == folder / "hello.hello.network.json"
    assert [path.name for path in folder.iterdir()] == [first.name]
    assert first.stat().st_mode & 0o777 == 0o600
    assert folder.stat().st_mode & 0o777 == 0o700
    kept = json.loads(first.read_text())
    assert (kept["verdict"], kept["at"], kept["cluster"]) == (FAIL, "2026-11-21T12:00:00Z", "uid")


def test_table_is_readable_and_no_line_is_too_long() -> None:
    records = [RECORD, Evidence(**{**RECORD.__dict__, "verdict": UNKNOWN, "reason": "word " * 60})]
    lines = table(records, width=80)
    assert lines[:3] == [
        "VERDICT  CHECK    CLAIM",
        "PASS     network  hello/hello: the pod reaches what it needs",
        "                  redis answered",
    ]
    assert lines[-1] == "1 passed, 0 failed, 1 unknown"
    assert all(len(line) <= 80 for line in lines)
    assert count(records) == {PASS: 1, FAIL: 0, UNKNOWN: 1}


def test_programs_find_what_they_found_in_version_1(tmp_path: Path) -> None:
    said = ("readiness", "hello", "a claim", PASS, "a reason", "2026-11-21T12:00:00Z", 1.5, "https://127.0.0.1:6443")
    path = write(tmp_path, Evidence(*said, ("x.io/hello@sha256:1",), ("GET /",), {"status": 200}, ("curl /",)))
    assert path.name == "hello.readiness.json"
    assert json.loads(path.read_text()) == {**stored.read("evidence-1.json"), "format": 1}


def test_a_finding_is_good_only_if_the_check_passed() -> None:
    records = [replace(RECORD, verdict=verdict) for verdict in (PASS, FAIL, UNKNOWN)]
    assert [str(finding.verdict) for finding in findings(records)] == ["good", "bad", "unknown"]
    (found,) = findings([RECORD])
    assert (found.subject, found.check, found.reason, found.time) == ("hello/hello", "network", "redis answered", datetime(2026, 11, 21, 12, tzinfo=UTC))
    assert found.evidence["claim"] == RECORD.claim
