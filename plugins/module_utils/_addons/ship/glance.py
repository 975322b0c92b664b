# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A waiting plan in a few lines, for the person who ships. Approvers and the report get all of it."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import short
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import report, sent, summary
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved

WIDTH = 100
_LABEL = 12
_MAY_BE_CUT = {"variables", "adds", "changes", "provisions", "not examined"}
"""The other rows name losses, or what the promotion waits for, and so are wrapped."""


def lines(saved: Saved) -> list[str]:
    rows = [*_services(saved), *_changes(saved), *_gates(saved)]
    return [report.heading(saved), *(line for label, text in rows if text for line in _fitted(label, text))]


def _services(saved: Saved) -> Iterator[tuple[str, str]]:
    for change in saved.plan.changes:
        is_new = not saved.plan.state.running.get(change.service)
        yield change.service, f"{change.version}{' (new)' if is_new else ''}, image {short(change.digest)}"


def _changes(saved: Saved) -> Iterator[tuple[str, str]]:
    plan = saved.plan
    yield from summary.changes(plan, sent.pairs(plan.manifests) if plan.sent else [], saved.forecasts)
    settings = len(plan.provisions.change.splitlines()) if plan.provisions else 0
    yield "provisions", f"{settings} lines of settings and resources; approve --check shows them" if settings else ""


def _gates(saved: Saved) -> Iterator[tuple[str, str]]:
    closed = [verdict for verdict in saved.verdicts if verdict["outcome"] != "allow"]
    closed_names = {verdict["gate"] for verdict in closed}
    spoken_names = [verdict["gate"] for verdict in saved.verdicts if not verdict.get("silent")]
    gaps = [gap for verdict in saved.verdicts for gap in verdict.get("unexamined", ())]
    yield "passed", ", ".join(name for name in dict.fromkeys(spoken_names) if name not in closed_names)
    yield "not examined", ", ".join(dict.fromkeys(gaps))
    told = [verdict for verdict in saved.verdicts if verdict.get("harms") or _tells_of_a_trial(verdict)]
    for verdict in told:
        yield verdict["gate"], f"{verdict['service']}: {verdict['reason']}"
    others = [verdict for verdict in closed if verdict not in told]
    reasons = {verdict["gate"]: verdict["reason"] for verdict in others}  # one service stands for all
    yield from reasons.items()


def _tells_of_a_trial(verdict: Mapping[str, Any]) -> bool:
    """Approvers must see the duration and the locks of a migration, also if these need no consent."""
    return verdict["gate"] == tried.GATE and verdict["outcome"] == "allow" and verdict["code"] not in tried.EXEMPT


def _fitted(label: str, text: str) -> list[str]:
    start = f"  {label:<{_LABEL}}  "
    if label in _MAY_BE_CUT:
        return [table.cut(start + text, WIDTH)]
    return textwrap.wrap(text, WIDTH, initial_indent=start, subsequent_indent=" " * (_LABEL + 4), break_on_hyphens=False)
