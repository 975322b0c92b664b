# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep and refuse cookies as browsers do."""

from __future__ import annotations

import urllib.request
from collections.abc import Sequence
from email.message import Message
from http.cookiejar import Cookie, CookieJar, DefaultCookiePolicy
from types import SimpleNamespace
from typing import Any

_LARGEST = 4096
"""Bytes of a name and its value."""


class Jar:
    def __init__(self) -> None:
        self._policy = _Policy()
        self._cookies = CookieJar(self._policy)

    def take(self, url: str, headers: Sequence[str]) -> dict[str, bool]:
        """Store the values of Set-Cookie. Return the name of each cookie, and whether it was kept."""
        message, request = Message(), urllib.request.Request(url)
        for header in headers:
            message["Set-Cookie"] = header
        response: Any = SimpleNamespace(info=lambda: message)
        kept: dict[str, bool] = {}
        for cookie in self._cookies.make_cookies(response, request):
            self._cookies.set_cookie_if_ok(cookie, request)
            kept[cookie.name] = kept.get(cookie.name) or self._policy.set_ok(cookie, request)
        return kept

    def header(self, url: str) -> str:
        """Return the value of Cookie for a request; empty if no cookie applies."""
        request = urllib.request.Request(url)
        self._cookies.add_cookie_header(request)
        return request.get_header("Cookie", "")

    def names(self, url: str) -> set[str]:
        return {pair.partition("=")[0] for pair in self.header(url).split("; ")}


class _Policy(DefaultCookiePolicy):
    """Add the rules that browsers have gained since RFC 6265 (draft-ietf-httpbis-rfc6265bis, 5.7)."""

    def set_ok(self, cookie: Cookie, request: urllib.request.Request) -> bool:
        name = cookie.name.lower()
        same_site = {str(cookie.get_nonstandard_attr(key)).lower() for key in _spellings(cookie, "SameSite")}
        needs_secure = name.startswith(("__secure-", "__host-")) or "none" in same_site
        if needs_secure and not cookie.secure:
            return False
        is_for_whole_host = cookie.path == "/" and not cookie.domain_specified
        if name.startswith("__host-") and not is_for_whole_host:
            return False
        return len(name) + len(cookie.value or "") <= _LARGEST and super().set_ok(cookie, request)


def _spellings(cookie: Cookie, attribute: str) -> list[str]:
    return [key for key in (attribute, attribute.lower(), attribute.upper()) if cookie.has_nonstandard_attr(key)]
