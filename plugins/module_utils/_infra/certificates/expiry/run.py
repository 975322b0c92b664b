# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``certificate_expiry_info``: take the inventory, summarize it, and write the reports."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, fields
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import attention
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import effects, fleet, subjects
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.inventory import take
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import of_all
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Reports, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import SOURCES, Context, Source
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.report import files, listing
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.report.table import by_urgency, table
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.subjects import Answer

SHOWN = 200


@dataclass(frozen=True)
class Result:
    """``changed``: whether the content of a report changed; nothing else is ever written."""

    changed: bool
    verdict: str
    certificates: list[dict[str, Any]]
    summary: dict[str, Any]
    next_expiry: dict[str, Any] | None
    at: str | None
    seconds: float
    changed_files: list[str]
    findings: list[dict[str, Any]]
    excluded: list[str]
    warnings: list[str]


def look(
    request: Request,
    context: Context,
    check_mode: bool = False,
    show: Callable[[str], object] | None = None,
    now: Callable[[], datetime] = utc_now,
    sources: tuple[Source, ...] = SOURCES,
) -> Result:
    """Check all requested certificates. Raise ``InvalidInput`` for an invalid request. Problems with certificates are verdicts, not errors."""
    files.check(request.reports, check_mode)
    started, at = context.clock(), request.now or now()
    excluded: list[str] = []
    own = list(take(request, context, lambda: at, sources, excluded=excluded))
    place, registered = context.place, request.registered
    of_hosts = list(fleet.registered_answers(registered, request.exclude, place)) if registered else []
    idle_options = effects.check(request, place, own, of_hosts)
    answers = [*of_hosts, Answer(f"task {place.once or place.host}", tuple(own), tuple(excluded), stamp(at) or "")]
    rows = by_urgency(subjects.rows(answers))
    if show:
        for line in table(rows, at, limit=SHOWN):
            show(line)
    found = listing.findings(rows, at)
    changed, warnings = _save(request, answers, at, check_mode, place)
    return Result(
        changed=bool(changed),
        verdict=str(of_all(rows)),
        certificates=[dict(one.evidence) for one in found if one.evidence],  # there is none if nothing was checked
        summary=listing.summary(rows),
        next_expiry=listing.next_expiry(rows, at),
        at=stamp(at),
        seconds=round(context.clock() - started, 3),
        changed_files=changed,
        findings=attention(found),
        excluded=subjects.excluded(answers),
        warnings=[*idle_options, *warnings],
    )


def _save(
    request: Request,
    answers: Sequence[Answer],
    at: datetime,
    check_mode: bool,
    place: Place,
) -> tuple[list[str], list[str]]:
    """Write each report, with the rows of other hosts that share it. Return the changed paths, and warnings."""
    reports = request.reports
    changed, warnings = [], []
    for option in (option.name for option in fields(Reports) if getattr(reports, option.name)):
        path = getattr(reports, option)
        with fleet.sharing(path, answers, place) as shared:
            all_rows = subjects.rows(shared)
            excluded = subjects.excluded(shared)
            changed += files.save(Reports(**{option: path}), by_urgency(all_rows), at, check_mode, excluded)
        if not request.registered and len(all_rows) > len(subjects.rows(answers)):
            warnings.append(
                f"{option}: several hosts write {path}, which is incomplete until the last one has added its rows; "
                "register their results, and write it once with the option registered"
            )
    return changed, warnings
