# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a page about a run, about all environments, or about costs."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.html.page import Headline, count, duration, render
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.summary import brief
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.board import Board
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.run import CHANGES, Outcome, Run, Task

_TEMPLATES = Path(__file__).parent / "templates"
_TICKS = (0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14400)
_MOST_TICKS = 6
_LEAST = 0.002  # share of the time line; shorter tasks are not drawn between others
_TONES = {Verdict.GOOD: "good", Verdict.BAD: "bad", Verdict.NOT_YET: "change", Verdict.UNKNOWN: "change"}
_ICONS = {Verdict.GOOD: "good", Verdict.BAD: "bad", Verdict.NOT_YET: "wait", Verdict.UNKNOWN: "unknown"}

_WORDS = {Outcome.FAILED: "failed", Outcome.HANDLED: "failed, handled", Outcome.CHANGED: "changed", Outcome.PLANNED: "would change"}


def of_run(run: Run) -> str:
    whole = max(run.seconds, 0.001)
    step = next((tick for tick in _TICKS if whole / tick <= _MOST_TICKS), whole)
    return _render(
        "run.html.j2",
        {"tick": f"{100 * step / whole:.3f}%"},
        {
            "share": lambda at: f"{100 * at / whole:.2f}%",
            "width": lambda seconds: f"{100 * max(seconds / whole, _LEAST):.2f}%",
        },
        run=run,
        environment=run.environment,
        headline=headline(run),
        failures=run.of(Outcome.FAILED),
        changes=run.of(*CHANGES),
        words=_WORDS,
        attention=[one for one in run.told.judged if one.verdict is not Verdict.GOOD],
        good=[one for one in run.told.judged if one.verdict is Verdict.GOOD],
        ticks=[step * number for number in range(int(whole / step) + 1) if step * number < 0.9 * whole],
        least=_LEAST * whole,
    )


def of_board(board: Board) -> str:
    return _render("board.html.j2", {"environments": str(len(board.names))}, {}, board=board, environment=board.names[-1], headline=headline_of_board(board))


def of_costs(costs: Mapping[str, Any], at: datetime, command: str) -> str:
    """``costs``: the result of ``cost_info``."""
    if costs["total"] is None:
        text = "The costs are unknown"
    else:
        text = f"{'About' if costs['complete'] else 'At least'} ${costs['total']:,.0f} a month{', at assumed prices' if costs['assumed'] else ''}"
    told = Headline(text, *(("change", "unknown") if costs["gaps"] else ("plan", "plan")))
    share = {"share": lambda part: f"{100 * part:.1f}%"}
    return _render("costs.html.j2", {}, share, costs=costs, environment=costs["environment"], headline=told, at=at, command=command, words=cost_words)


def headline(run: Run) -> Headline:
    """Say in a few words how the run went."""
    made, planned = len(run.of(Outcome.CHANGED)), len(run.of(Outcome.PLANNED))
    attention = sum(one.verdict is not Verdict.GOOD for one in run.told.judged)
    if run.of(Outcome.FAILED):
        return Headline(f"Failed after {duration(run.seconds)}", "bad", "bad")
    if run.waits:
        return Headline("Waits for a gate", "change", "wait")
    if run.check_mode and planned and not made:
        return Headline(f"{count(planned, 'change')} planned", "plan", "plan")
    if attention:
        bad = any(one.verdict is Verdict.BAD for one in run.told.judged)
        return Headline(f"{count(attention, 'verdict')} {'needs' if attention == 1 else 'need'} attention", *(("bad", "bad") if bad else ("change", "unknown")))
    if made:
        return Headline(f"{count(made, 'change')} made", "good", "good")
    return Headline("All is well" if run.told.judged else "Nothing to change", "good", "good")


def headline_of_board(board: Board) -> Headline:
    """Name the most urgent fact of the board."""
    running = [cell.running["as_intended"] for cell in board.cells if cell.running]
    waiting = sum(len(cell.waiting) for cell in board.cells)
    if wrong := running.count("no"):
        return Headline(f"{count(wrong, 'service')} not as intended", "bad", "bad")
    if ill := sum(cell.running["healthy"] == "no" for cell in board.cells if cell.running):
        return Headline(f"{count(ill, 'service')} not healthy", "bad", "bad")
    if begun := sum(bool(cell.running["rollout"]) for cell in board.cells if cell.running):
        return Headline(f"{count(begun, 'rollout')} not finished", "change", "wait")
    if waiting:
        return Headline(f"{count(waiting, 'promotion')} {'waits' if waiting == 1 else 'wait'} for a gate", "change", "wait")
    if unknown := running.count("unknown"):
        return Headline(f"{count(unknown, 'service')} unknown", "change", "unknown")
    if resting := sum(cell.running["healthy"] == "asleep" for cell in board.cells if cell.running):
        return Headline(f"{count(resting, 'service')} asleep", "change", "wait")
    return Headline("All services run as intended", "good", "good") if running else Headline("No service is recorded", "change", "unknown")


def tick(seconds: float, ticks: Sequence[float]) -> str:
    """Format a mark of the time line, in the largest unit in which all ``ticks`` are whole numbers."""
    size, unit = next((size, unit) for size, unit in ((3600, "h"), (60, "min"), (0.1, "s")) if all(each % size == 0 for each in ticks[1:]) or size < 1)
    return f"{seconds / size if size > 1 else seconds:g} {unit}"


def total(task: Task) -> dict[str, int]:
    return {name: sum(getattr(one, name) for one in task.differences) for name in ("added", "removed")}


def _short(digest: str) -> str:
    return digest.removeprefix("sha256:")[:12]


def _render(template: str, sizes: Mapping[str, str], filters: Mapping[str, Callable[..., Any]], **values: Any) -> str:
    ours: dict[str, Callable[..., Any]] = {"tick": tick, "total": total, "brief": brief, "short": _short}
    looks = {"tone": _TONES.__getitem__, "verdict_icon": _ICONS.__getitem__}
    return render(_TEMPLATES / template, sizes, {**ours, **looks, **filters}, **values)
