# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from a suite's output how many tests passed, which failed, and why."""

from __future__ import annotations

import re
from collections import Counter

COLOURS = re.compile(r"\x1b\[[0-9;]*m")
# Lines with the reason of a failure, as pytest writes them.
REASON = re.compile(r"^E   .*\S", re.MULTILINE)
# The result of a failed task, as Ansible writes it in YAML, and its output.
FAILED_TASK = re.compile(r"^(?:fatal|failed): \[.*\n((?:[ \t].*\n)*)", re.MULTILINE)
TASK_OUTPUT = re.compile(r"^    (stderr|stdout|msg): ?(.*\n(?:     .*\n)*)", re.MULTILINE)
REASONS, REASON_LENGTH, TASK_LINES = 12, 300, 4
PYTEST_TOTALS = re.compile(r"^(?:=+ )?(?:\d+ \w+, )*(\d+) passed\b.* in \d+\.\d+s", re.MULTILINE)
PYTEST_FAILURE = re.compile(r"^(?:FAILED|ERROR) (\S+\.py\b.*?)(?: - .*)?$", re.MULTILINE)
PYTEST_SKIP = re.compile(r"^SKIPPED \[(\d+)\] \S+: (.*)", re.MULTILINE)
LINT_TOTALS = re.compile(r"^lint: (\d+) checks passed$", re.MULTILINE)
LINT_FAILURES = re.compile(r"^lint: failed: (.+)$", re.MULTILINE)


def count(output: str, status: int) -> tuple[int, list[str]]:
    """Return the number of passed tests and the names of the failed ones. A command other than pytest and scripts/lint counts as a single test."""
    passed = sum(map(int, [*PYTEST_TOTALS.findall(output), *LINT_TOTALS.findall(output)]))
    if status == 0:
        return passed or int(not skips(output)), []
    failed = [*PYTEST_FAILURE.findall(output), *" ".join(LINT_FAILURES.findall(output)).split()]
    return passed, failed or [f"ended with status {status}"]


def skips(output: str) -> list[str]:
    """Return a line for each reason for which pytest skipped tests."""
    counts: Counter[str] = Counter()
    for number, reason in PYTEST_SKIP.findall(output):
        counts[reason] += int(number)
    return [f"{number} skipped: {reason}" for reason, number in counts.items()]


def reasons(output: str) -> list[str]:
    """Return the last lines of a failed suite that give a reason, for those who see only the end of a long log."""
    tasks = [line for found in FAILED_TASK.finditer(output) for line in _failed_task(output[: found.start()], found[1])]
    return [line[:REASON_LENGTH] for line in [*REASON.findall(output), *tasks][-REASONS:]]


def _failed_task(before: str, result: str) -> list[str]:
    """Return the name of a failed task and the last lines that it printed."""
    name = before.rpartition("TASK [")[2].partition("]")[0]
    texts = dict(TASK_OUTPUT.findall(result))
    printed = next((text for key in ("stderr", "stdout", "msg") if (text := texts.get(key, "").strip("'|>-\n "))), "")
    return [f"{name}:", *(line.strip() for line in printed.splitlines()[-TASK_LINES:])]
