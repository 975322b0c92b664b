# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the servers in URLs, and decide which redirects and links may be followed."""

from __future__ import annotations

import ipaddress
import re
import socket
from collections.abc import Container
from typing import NamedTuple
from urllib.parse import urljoin, urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

REDIRECTS = (301, 302, 303, 307, 308)
_PORTS = {"http": 80, "https": 443}


class Origin(NamedTuple):
    """The origin of a URL (RFC 6454 section 4). Credentials for one origin must not be sent to another."""

    scheme: str
    host: str
    port: int

    @property
    def netloc(self) -> str:
        """``host`` or ``host:port``, without the default port."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return host if self.port == _PORTS[self.scheme] else f"{host}:{self.port}"


def origin(url: str) -> Origin:
    """Return scheme, host in lower case, and port. Raise ``InvalidInput`` unless it is an HTTP or HTTPS URL without a user."""
    try:
        parts = urlsplit(url)
        host, port = parts.hostname or "", parts.port
    except ValueError:
        host, port = "", None
    # urlsplit removes line feeds and tabs, but the request would still contain them.
    if not host or parts.scheme not in _PORTS or "@" in parts.netloc or not url.isascii() or any(character <= " " or character == "\x7f" for character in url):
        raise InvalidInput(f"{shown(url)!r} is not an HTTP or HTTPS URL")
    return Origin(parts.scheme, host.rstrip("."), port or _PORTS[parts.scheme])


def join(url: str, location: str) -> str:
    """Resolve a location relative to ``url``. Raise ``InvalidInput``."""
    try:
        return urljoin(url, location)
    except ValueError:
        raise InvalidInput(f"{shown(url)} refers to {shown(location)!r}, which is not a URL") from None


def follow(url: str, location: str, plain: Container[Origin] | None = None) -> str:
    """Resolve the URL in a redirect, a ``Location`` or a ``Link``, and verify that it may be followed.

    ``plain``: servers that may be contacted without TLS; None if there is no option for that. Raise ``InvalidInput`` if the URL leads from TLS to
    another server without TLS, or to a link-local address.
    """
    target = join(url, location)
    source, aim = origin(url), origin(target)
    if source.scheme == "https" and aim.scheme == "http" and aim not in (plain or ()):
        proxy = f"a proxy that ends TLS for {source.netloc} must send X-Forwarded-Proto: https"
        remedy = proxy if plain is None else f"{proxy}, or add {aim.netloc} to plain_http"
        raise InvalidInput(f"{shown(url)} leads to {shown(target)} without TLS, so nothing was sent there; {remedy}", host=source.netloc)
    if is_link_local(aim.host) and aim.host != source.host:
        raise InvalidInput(f"{shown(url)} leads to {shown(target)}, a link-local address, so nothing was sent there", host=source.netloc)
    return target


def is_link_local(host: str) -> bool:
    """Tell whether a host is a link-local address. Clouds serve the credentials of a machine there."""
    try:
        address = ipaddress.ip_address(host.partition("%")[0])
    except ValueError:
        try:
            address = ipaddress.ip_address(socket.inet_aton(host))  # 2852039166 and 0xa9.254.43518 are valid addresses
        except OSError:
            return False
    return (getattr(address, "ipv4_mapped", None) or address).is_link_local


def shown(url: str) -> str:
    """Return a URL without its user and query, which may contain credentials."""
    return re.sub("//[^/]*@", "//", url.partition("?")[0])
