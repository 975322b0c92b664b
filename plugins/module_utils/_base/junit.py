# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write JUnit reports for CI systems. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from xml.sax.saxutils import escape, quoteattr

Attributes = Mapping[str, str]
PASSED = "system-out"
_COUNTED = {"failures": "failure", "errors": "error", "skipped": "skipped"}
# XML 1.0 can't represent these characters, and foreign text may contain them.
_FORBIDDEN = re.compile("[^\t\n\r\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")


@dataclass(frozen=True)
class Case:
    """``outcome``: ``PASSED``, failure, error or skipped. That element holds ``text``, and has the ``details``."""

    attributes: Attributes
    text: str
    outcome: str = PASSED
    details: Attributes = field(default_factory=dict)


def totals(cases: Sequence[Case]) -> dict[str, str]:
    outcomes = [case.outcome for case in cases]
    return {"tests": str(len(cases))} | {total: str(outcomes.count(each)) for total, each in _COUNTED.items()}


def text(root: Attributes, suites: Sequence[tuple[Attributes, Sequence[Case]]]) -> str:
    def opening(tag: str, attributes: Attributes) -> str:
        return f"<{tag}" + "".join(f" {name}={quoteattr(value)}" for name, value in attributes.items())

    lines = ['<?xml version="1.0" encoding="UTF-8"?>', f"{opening('testsuites', root)}>"]
    for attributes, cases in suites:
        lines.append(f"  {opening('testsuite', attributes)}>")
        for case in cases:
            begin = f"    {opening('testcase', case.attributes)}"
            inner = f"      {opening(case.outcome, case.details)}>{escape(case.text)}</{case.outcome}>"
            lines += [f"{begin}>", inner, "    </testcase>"] if case.text or case.outcome != PASSED else [f"{begin}/>"]
        lines.append("  </testsuite>")
    return _FORBIDDEN.sub("\ufffd", "\n".join([*lines, "</testsuites>\n"]))
