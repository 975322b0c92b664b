# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolve an address as browsers do (https://url.spec.whatwg.org/), and tell where it leads. Pure functions."""

from __future__ import annotations

import ipaddress
import string
from collections.abc import Collection
from dataclasses import dataclass
from urllib.parse import quote

from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request

_USUAL_PORTS = (None, 80, 443)
_OF_CLUSTERS = (".svc", ".cluster.local")
_ASCII = string.printable


@dataclass(frozen=True)
class Address:
    """``path`` and ``query`` are encoded as in a request. ``port`` is None for that of the scheme."""

    is_secure: bool
    host: str
    port: int | None
    path: str
    query: str

    @property
    def target(self) -> str:
        return self.path + self.query

    @property
    def with_host(self) -> str:
        port = f":{self.port}" if self.port else ""
        return f"//{self.host}{port}{self.path}"

    def is_at(self, request: Request) -> bool:
        """Tell whether the gateway answers for it under the host name of a request."""
        is_gateways_port = not request.https_port or self.port in (*_USUAL_PORTS, request.https_port)
        return self.host == request.host and is_gateways_port

    def is_astray(self, request: Request, inner_hosts: Collection[str] = ()) -> bool:
        """Tell whether only the pod or its cluster can reach it. ``inner_hosts``: those of the service and its pods."""
        if self.host == request.host:
            return not self.is_at(request)
        if self.host.endswith(".localhost"):  # such names lead to the gateway of the embedded cluster
            return not request.host.endswith(".localhost")
        is_bare_name = not {".", ":"} & set(self.host)
        is_inner = self.host in inner_hosts or self.host.endswith(_OF_CLUSTERS)
        return is_bare_name or is_inner or is_loopback(self.host)


def resolve(base: str, text: str, codec: str = "utf-8") -> Address | None:
    """Return None for another protocol than HTTP. An invalid address has no host.

    ``codec``: that of the page, which encodes the query.
    """
    from ada_url import URL  # only runs that ask a service pay for the import

    path, mark, query = text.partition("?")
    try:
        url = URL(path + mark + quote(query, _ASCII, codec, "xmlcharrefreplace"), base)
    except ValueError:
        return Address(True, "", None, "/", "")
    if url.protocol not in ("http:", "https:"):
        return None
    port = int(url.port) if url.port else None
    return Address(url.protocol == "https:", url.hostname, port, url.pathname, url.search)


def of_location(base: str, location: str) -> Address | None:
    """Browsers keep the bytes of that header, which Python has read as Latin-1."""
    return resolve(base, quote(location, _ASCII, "latin-1", "replace"))


def is_loopback(host: str) -> bool:
    try:
        address = ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        return host.removesuffix(".") == "localhost"
    return address.is_loopback or address.is_unspecified
