# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download files whose hash is pinned. Proxies and certificate authorities are the machine's (https_proxy, SSL_CERT_FILE)."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from urllib.parse import unquote

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound, Unreachable, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import transport, urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Request, Response, Sink

_DEADLINE = 1800.0
_ATTEMPTS = 3
_ANSWER_WITHIN = 5.0
_WITH_USER = re.compile(r"(https?://)([^/]*)@(.*)", re.DOTALL)
# Other programs would take a part of such a password for the port, and quote it in their error.
_CUT_LOGIN = re.compile(r"https?://[^/]*[#?\s][^/]*@")


def base_url(value: str, variable: str) -> str:
    """Return the URL of a mirror without its last slash. The error does not quote the value, which may contain a password."""
    wrong = InvalidInput(f"{variable} is not a URL; write https://host/path, and encode special characters of a password with %")
    try:
        urls.origin(_split(value)[0])
    except InvalidInput:
        raise wrong from None
    if _CUT_LOGIN.match(value):
        raise wrong
    return value.rstrip("/")


def save(url: str, target: Path, quick: bool = False) -> None:
    """Download ``url`` to ``target``. Raise ``NotFound``, ``Denied`` or ``Unreachable``. ``quick``: try once, for five seconds."""
    for left in reversed(range(1 if quick else _ATTEMPTS)):
        try:
            with target.open("wb") as sink:
                _ask(url, _ANSWER_WITHIN if quick else _DEADLINE, sink)
            break
        except Unreachable:
            if not left:
                raise


def check(url: str, found: str, pinned: str) -> None:
    """Raise ``Untrusted`` unless the hash of a download is the pinned one."""
    if found != pinned:
        raise Untrusted(f"{urls.shown(url)} has the hash {found} instead of {pinned}, so it was not unpacked")


def exists(url: str) -> bool:
    """Tell whether the server offers the file. Silence for five seconds counts as no."""
    try:
        _ask(url, _ANSWER_WITHIN, None)
    except (Denied, NotFound, Unreachable):
        return False
    return True


@contextmanager
def advised(what: str, advice: str) -> Iterator[None]:
    """Add the name of the download and the next step to its errors."""
    try:
        yield
    except (Denied, NotFound, Unreachable, Untrusted) as error:
        raise type(error)(f"{what} could not be downloaded; {advice}\n{error.message}", **error.facts) from error


def _split(url: str) -> tuple[str, dict[str, str]]:
    """Move the user and the password of a URL into a header."""
    found = _WITH_USER.fullmatch(url)
    if found is None:
        return url, {}
    user, _, password = found[2].partition(":")
    pair = base64.b64encode(f"{unquote(user)}:{unquote(password)}".encode()).decode()
    return found[1] + found[3], {"Authorization": f"Basic {pair}"}


def _ask(url: str, deadline: float, sink: Sink | None) -> None:
    """Raise an error unless the server has the file. Without ``sink``, read only the headers (some mirrors refuse HEAD)."""
    first, credentials = _split(url)
    with closing(transport.Pool(lambda: transport.trust(None))) as pool:

        def send(address: str) -> Response:
            headers = credentials if urls.origin(address) == urls.origin(first) else {}
            with closing(pool.open(Request("GET", address, headers, deadline=deadline))) as answer:
                return answer.head if sink is None else answer.receive(sink)

        status = transport.redirected(send, first).status
    if status != 200:
        kind = {401: Denied, 403: Denied, 404: NotFound, 410: NotFound}.get(status, Unreachable)
        raise kind(f"GET {urls.shown(first)}: status {status}", status=status)
