# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the reply at the address of a redirect. Pure functions.

The gateway gives that reply, so a wrong one keeps a verification from passing, but is never the fault of a version.
"""

from __future__ import annotations

from urllib.parse import urljoin, urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable, shortened
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.replies import Reply
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request

_OF_SHIELDS = (401, 403)
_SHOWN_LOCATION = 200
_PORTS = {"http": 80, "https": 443}


def of_reply(request: Request, reply: Reply) -> Answer:
    if not reply.sent or reply.status in _OF_SHIELDS:
        why = reply.problem or f"the address answers {reply.status}"
        return Answer(request, Verdict.UNKNOWN, f"could not be asked for its redirect: {why}", is_out_of_reach=True)
    if reply.status == request.status and _is_expected(request, reply.location):
        reason = f"redirects to {request.redirect} with {reply.status}"
        return Answer(request, Verdict.GOOD, reason, outside=reply.status, coverage=Coverage.of(request.url))
    expected = f"a redirect to {request.redirect} with {request.status}"
    reason = f"{_told(reply)} instead of {expected}: check the gateway and its route, or write verify: false"
    return Answer(request, Verdict.UNKNOWN, reason, outside=reply.status)


def _is_expected(request: Request, location: str) -> bool:
    try:
        return bool(location) and _place(urljoin(request.url, location)) == _place(request.redirect)
    except ValueError:
        return False


def _place(url: str) -> tuple[str, str | None, int | None, str]:
    """Gateways differ in whether they name the usual port, and in a slash at the end."""
    address = urlsplit(url)
    return address.scheme, address.hostname, address.port or _PORTS.get(address.scheme), address.path.rstrip("/")


def _told(reply: Reply) -> str:
    if reply.location:
        return f"redirects to {printable(shortened(reply.location, _SHOWN_LOCATION))} with {reply.status}"
    return f"answers {reply.status}" if reply.status else f"gives no answer ({reply.problem})"
