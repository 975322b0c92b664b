# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse options that give another result than their author expects, and warn of those without effect. Pure.

No text names the task's host, so that Ansible prints it once for all hosts.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Sequence
from datetime import timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import DEFAULT, Row, Thresholds
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Reports, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import HOST_LABEL, Place
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import SOURCES
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.subjects import Answer

_ANY_SOURCE = tuple(source.option for source in SOURCES)
_OF_SERVERS = ("endpoints", "cluster")
# For each field of the request, the options of which it needs one.
_NEEDS = {
    **dict.fromkeys(("thresholds", "now", "skew", "ca_file", "more_ca_files", "system_roots"), _ANY_SOURCE),
    **dict.fromkeys(("revocation", "renewal_information", "timeout", "connect_timeout", "concurrency"), _ANY_SOURCE),
    "verify": _OF_SERVERS,
    "acme_directory": ("renewal_information",),
    "remote_src": ("files",),
    "from_host": ("endpoints",),
}
_OPTIONS = {"skew": "clock_skew"}
_KEEP_VERDICTS = "the rows of registered keep their verdicts; write it in the task that checks the hosts"
_DEFAULTS = Request()


def check(request: Request, place: Place, own: Sequence[Row], of_hosts: Sequence[Answer]) -> list[str]:
    """Raise ``InvalidInput`` if a verdict or a report would mislead. Return warnings.

    ``own``: the rows of the task's sources. ``of_hosts``: the answers of the option ``registered``.
    """
    misleading = [
        *_not_for_hosts(request, of_hosts),
        *_of_loopback(request, place, own),
        *_of_limit(request, place, own),
    ]
    if misleading:
        raise InvalidInput("\n".join(misleading))
    return list(_without_source(request))


def _without_source(request: Request) -> Iterator[str]:
    for name, needs in _NEEDS.items():
        value, default = getattr(request, name), getattr(_DEFAULTS, name)
        is_set = value != default and bool(value or default)  # remote_src: false asks for nothing
        if is_set and not any(getattr(request, option) for option in needs):
            lacking = "a source in the same task" if needs is _ANY_SOURCE else " or ".join(needs)
            remedy = _KEEP_VERDICTS if request.registered else "add that, or remove the option"
            yield f"{_OPTIONS.get(name, name)} has no effect without {lacking}: {remedy}"


def _not_for_hosts(request: Request, of_hosts: Sequence[Answer]) -> Iterator[str]:
    """A task may seem to judge the hosts' rows, too."""
    checked = [answer for answer in of_hosts if answer.at]
    if request.now and any(answer.at != stamp(request.now) for answer in checked):
        yield f"now has no effect on other hosts: {_KEEP_VERDICTS}"
    if any(_misses(request.thresholds, row) for answer in checked for row in answer.rows):
        yield f"thresholds has no effect on other hosts: {_KEEP_VERDICTS}"


def _misses(thresholds: Thresholds, row: Row) -> bool:
    """Return whether a row has the verdict of the default thresholds, and would have another by these."""
    codes = {problem.code for problem in row.problems}
    reached = "expires_soon" if "expires_soon" in codes else "renewal_due" if "renewal_due" in codes else ""
    return reached == _reached(DEFAULT, row) != _reached(thresholds, row)


def _reached(thresholds: Thresholds, row: Row) -> str:
    if row.remaining_seconds is None or row.remaining_seconds < 0:
        return ""
    left = timedelta(seconds=row.remaining_seconds)
    lifetime = None if row.lifetime_seconds is None else timedelta(seconds=row.lifetime_seconds)
    if left <= thresholds.critical.left(lifetime):
        return "expires_soon"
    return "renewal_due" if left <= thresholds.warning.left(lifetime) else ""


def _of_loopback(request: Request, place: Place, own: Sequence[Row]) -> Iterator[str]:
    unsaid = {endpoint.name for endpoint in request.endpoints if endpoint.from_host is None and place.is_remote}
    on_loopback = {row.name for row in own if row.name in unsaid and _is_loopback(row.labels.get("address", ""))}
    for name in sorted(on_loopback):
        advice = "write from_host: true for that of the task's host, or from_host: false for the controller's"
        yield f"endpoints: {name} is a loopback address of the controller; {advice}"


def _is_loopback(written: str) -> bool:
    try:
        address = ipaddress.ip_address(written)
    except ValueError:
        return False
    plain = getattr(address, "ipv4_mapped", None) or address
    return plain.is_loopback or plain.is_unspecified


def _of_limit(request: Request, place: Place, own: Sequence[Row]) -> Iterator[str]:
    """Only ``registered`` says which hosts belong in a report."""
    reports_on_host = request.reports != Reports() and any(HOST_LABEL in row.labels for row in own)
    if place.limited_hosts and reports_on_host and not request.registered:
        advice = "register the results, and write the report with the option registered, which calls them unknown"
        example = place.limited_hosts[0]
        yield f"a report that hosts share lacks those that --limit leaves out, such as {example}; {advice}"
