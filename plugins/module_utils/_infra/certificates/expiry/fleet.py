# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the rows of several hosts together: from their registered results, and in the reports that they share."""

from __future__ import annotations

import fcntl
import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from hashlib import sha256
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Problem, Row, row_from_json, row_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Registered
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import HOST_LABEL, Place


def registered_rows(registered: Registered, place: Place, excluded: list[str]) -> Iterator[Row]:
    """Yield the rows of each host's result. A host without one is unknown. ``excluded`` receives all left out."""
    variable = registered.variable
    for host in place.play_hosts if registered.hosts is None else registered.hosts:
        result = place.registered(host, variable)
        if result is None:
            causes = "it failed earlier, or --limit or the play leaves it out"
            yield _unknown(host, "incomplete", f"{host} has no result in {variable}: {causes}")
            continue
        of_loop = result.get("results") if isinstance(result, Mapping) else None
        for single in of_loop if isinstance(of_loop, list) and of_loop else [result]:
            yield from _of_result(single, host, variable, excluded)


def _of_result(result: Any, host: str, variable: str, excluded: list[str]) -> list[Row]:
    known = result if isinstance(result, Mapping) else {}
    if known.get("skipped"):
        excluded.append(host)
        return []
    if "certificates" not in known and (known.get("failed") or known.get("unreachable")):
        code = "unreachable" if known.get("unreachable") else "incomplete"
        return [_unknown(host, code, f"the task for {host} failed: {known.get('msg', 'it gave no reason')}")]
    try:
        rows = [row_from_json(written) for written in known["certificates"]]
        excluded.extend(known["excluded"])
    except (KeyError, TypeError, ValueError):
        return [_unknown(host, "unreadable", f"{variable} of {host} is no result of certificate_expiry_info")]
    return rows if rows or known["excluded"] else [_unknown(host, "no_certificate", f"nothing was checked for {host}")]


def _unknown(host: str, code: str, text: str) -> Row:
    problem = Problem(code, text)
    return Row("host", host, problem.verdict, {HOST_LABEL: host}, (problem,))


def joined(own: Sequence[Row], others: Iterable[Row]) -> list[Row]:
    """Add the rows of other tasks. Each appears once, such as an endpoint that was checked for every host."""
    added = {_identity(row): row for row in others}
    for row in own if added else ():
        added.pop(_identity(row), None)
    return [*own, *added.values()]


def _identity(row: Row) -> tuple[Any, ...]:
    fingerprints = tuple(certificate.fingerprint for certificate in row.certificates)
    codes = tuple(problem.code for problem in row.problems)
    return row.source, row.name, tuple(sorted(row.labels.items())), fingerprints, codes


@contextmanager
def sharing(report: Path, rows: Sequence[Row], place: Place) -> Iterator[list[Row]]:
    """Yield these rows with those that other hosts of this run gave for the report. They wait until the block ends."""
    if place.run_folder is None:
        yield list(rows)
        return
    folder = place.run_folder / "certificate-reports" / _digest(str(report.resolve()))
    folder.mkdir(parents=True, exist_ok=True)
    own = folder / f"{_digest(place.host)}.json"
    with (folder / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        own.write_text(json.dumps([row_json(row) for row in rows]))
        files = sorted(set(folder.glob("*.json")) - {own})
        yield joined(rows, (row_from_json(written) for file in files for written in read_json_file(file, KEPT)))


def _digest(text: str) -> str:
    return sha256(text.encode(errors="surrogateescape")).hexdigest()
