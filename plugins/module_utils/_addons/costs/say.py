# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the result of ``cost_info`` for a terminal."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.cluster import RESOURCES
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.report import Result, Service
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words

_WIDTH = 116
_HEAD = ("", "pods", "CPU request", "use", "advice", "memory request", "use", "advice", "data", "$ a month")


def lines(result: Result) -> Iterator[str]:
    yield from ("", f"Monthly cost of {result.environment}, approximately{', at assumed prices' if result.assumed else ''}", "")
    rows = [row for each in result.services for row in _rows(each)]
    yield from _indented(table.lines(_HEAD, rows, right=range(1, len(_HEAD))) or ["No service is released."])
    sums = [(f"  {each.item}", cost_words.dollars(each.monthly)) for each in result.parts]
    sums = [(result.nodes.item, cost_words.dollars(result.nodes.monthly)), *sums, *((each.item, cost_words.dollars(each.monthly)) for each in result.apart)]
    sums.append((cost_words.total(result.total, result.complete), cost_words.dollars(result.total)))
    yield ""
    yield from _indented(table.lines(("", "$ a month"), sums, right=(1,)))
    yield from ("", *_wrapped("saving", result.saving.text))
    for label, texts in (("note", result.notes), ("method", [" ".join(result.method)])):
        for text in texts:
            yield from _wrapped(label, text)
    # A terminal indents progress by four spaces, as deep as these keys stand in both files.
    for paste in result.paste:
        yield from ("", f"# {paste.file}: {paste.where}; replace keys of the same name", *paste.lines)
    yield ""


def _rows(service: Service) -> Iterator[tuple[str, ...]]:
    """Yield a row for each container. A service with several gets a row of its own above them."""
    single = sum(len(each.containers) for each in service.workloads) == 1
    if not single:
        yield (service.name, *[""] * (len(_HEAD) - 2), cost_words.dollars(service.monthly))
    for workload in service.workloads:
        for at, each in enumerate(workload.containers):
            name = service.name if single else "  " + cost_words.label(service.name, workload.name, workload.kind, each.name, len(workload.containers))
            amounts = [
                cell
                for one in RESOURCES
                for cell in (cost_words.cell(each.requests, one), cost_words.cell(each.use, one, cost_words.UNKNOWN), cost_words.cell(each.advice, one))
            ]
            yield (
                name,
                "" if at else cost_words.pods(workload.pods),
                *amounts,
                cost_words.hours(each.hours),
                "" if at else cost_words.dollars(workload.monthly),
            )


def _indented(rows: list[str]) -> Iterator[str]:
    return (f"  {row}" for row in rows)


def _wrapped(label: str, text: str) -> list[str]:
    return textwrap.wrap(f"{label:<6}  {text}", _WIDTH, initial_indent="  ", subsequent_indent=" " * 10, break_on_hyphens=False)
