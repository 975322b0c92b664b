# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the inventory: query all sources and judge the certificates. A failed source does not affect the others."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base import errors
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import exclude, packages, signers
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.judge import judge
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem, Row
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import ADDITIONS, SOURCES, Addition, Context, Source
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.roots import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources.paths import Unreadable

# Problem codes for errors of sources. Any other exception is a bug; it is reported as a problem as well, so that the run continues.
_CODES: tuple[tuple[type[Exception], str], ...] = (
    (errors.Denied, "forbidden"),
    (errors.NotFound, "missing"),
    (errors.Unreachable, "unavailable"),
    (errors.Missing, "unsupported"),
    (errors.SlipwayError, "unreadable"),
    (OSError, "unreadable"),
)


def take(
    request: Request,
    context: Context,
    now: Callable[[], datetime] = utc_now,
    sources: Sequence[Source] = SOURCES,
    additions: Sequence[Addition] = ADDITIONS,
    excluded: list[str] | None = None,
) -> Iterator[Row]:
    """Return the rows as they are found. All are judged by the same time: the request's, or the start of the inventory.

    ``excluded`` receives the names of the rows that the request leaves out.
    """
    at = request.now or now()
    trust = Trust(request, context.environ)
    if (request.verify and request.cluster) or any(endpoint.verify for endpoint in request.endpoints):
        trust.roots()  # report an invalid ca_file before any source is queried
    matches = exclude.matcher(request.exclude, context.place.inventory_hosts)
    linked = signers.linked(_from_all(request, context, sources))
    found: Iterable[ObservedCertificate] = _wanted(linked, matches, [] if excluded is None else excluded)
    for addition in additions:
        if getattr(request, addition.option):
            found = added(addition, found, request, context)
    return (judge(each, request.thresholds, at, trust.known() if each.chain else None, request.skew) for each in _once(found))


def _wanted(
    found: Iterable[ObservedCertificate],
    matches: Callable[[ObservedCertificate], bool],
    excluded: list[str],
) -> Iterator[ObservedCertificate]:
    for each in found:
        if each.is_left_out or matches(each):
            excluded.append(each.name)
        else:
            yield each


def _from_all(request: Request, context: Context, sources: Sequence[Source]) -> Iterator[ObservedCertificate]:
    for source in sources:
        if source.parts(request):
            yield from guarded(source, request, context)


def guarded(source: Source, request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the rows of a source. If it fails, yield a row with the problem."""
    row = ObservedCertificate(source.name, f"all {source.option}")
    return alone(lambda: source.collect(request, context), row, source.option)


def alone(look: Callable[[], Iterable[ObservedCertificate]], row: ObservedCertificate, where: str) -> Iterator[ObservedCertificate]:
    """Yield the rows of ``look``. If it fails, yield ``row`` with the problem, so that the caller can continue with the next source."""
    try:
        yield from look()
    except Exception as error:
        yield replace(row, problems=(problem(error, where),))


def added(addition: Addition, found: Iterable[ObservedCertificate], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the rows with the results of an addition. If it fails, yield a row with the problem, and the remaining rows unchanged."""
    source, waiting = iter(found), dict[int, ObservedCertificate]()

    def handed_over() -> Iterator[ObservedCertificate]:
        for each in source:
            waiting[_identity(each)] = each
            yield each

    try:
        for each in addition.enrich(handed_over(), request, context):
            waiting.pop(_identity(each), None)
            yield each
    except Exception as error:
        yield ObservedCertificate("own", addition.option, problems=(problem(error, addition.option),))
        yield from tuple(waiting.values())
        yield from source


def problem(error: Exception, where: str) -> Problem:
    """Convert an error into a problem. Include only the text of Slipway's own errors, because others may quote the content of a file."""
    if isinstance(error, Unreadable):
        return Problem(error.code, str(error))
    if isinstance(error, ImportError) and (advice := packages.advice(error, where)):
        return Problem("unsupported", f"{where}: {advice}")
    code = next((code for kind, code in _CODES if isinstance(error, kind)), "unreadable")
    if isinstance(error, errors.SlipwayError):
        return Problem(code, error.message)
    if isinstance(error, OSError):
        return Problem(code, f"{where}: {error.strerror or type(error).__name__}")
    return Problem(code, f"{where}: the check ended with {type(error).__name__}, which is a bug in this collection; please report it")


def _once(found: Iterable[ObservedCertificate]) -> Iterator[ObservedCertificate]:
    """Skip duplicates, which appear if parts of the request overlap. Rows with other rules are judged, too."""
    seen: set[int] = set()
    for each in found:
        key = hash((_identity(each), each.peer, each.roots, each.thresholds, each.problems))
        if key not in seen:
            seen.add(key)
            yield each


def _identity(found: ObservedCertificate) -> int:
    content = tuple(certificate.fingerprint for certificate in found.chain) or tuple(problem.text for problem in found.problems)
    return hash((found.source, found.name, tuple(sorted(found.labels.items())), content))
