# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP proxy that this machine reaches the real network by, if it has one."""

from __future__ import annotations

import base64
import ipaddress
import re
from collections.abc import Mapping
from urllib.parse import SplitResult, unquote, urlsplit
from urllib.request import proxy_bypass

from simulator.world.destinations import NowhereError


def proxy_of(scheme: str, address: tuple[str, int], environment: Mapping[str, str]) -> SplitResult | None:
    """Return the proxy for a host and port; None for a direct connection. This machine itself is always reached directly.

    ``environment``: the result of urllib.request.getproxies_environment(). Raises NowhereError if the configured proxy is not an HTTP proxy.
    """
    given = environment.get(scheme, "")
    if not given or _is_direct(address, environment):
        return None
    found = urlsplit(given if "//" in given else f"//{given}", "http")
    if found.scheme != "http" or not found.hostname:
        # The message omits the address, which may hold a password.
        raise NowhereError(f"{scheme}_proxy is not the address of an HTTP proxy; write it as http://host:port")
    return found


def credentials(proxy: SplitResult) -> dict[str, str]:
    """The header for a proxy whose address has a user in it."""
    if not proxy.username:
        return {}
    pair = f"{unquote(proxy.username)}:{unquote(proxy.password or '')}"
    return {"Proxy-Authorization": f"Basic {base64.b64encode(pair.encode()).decode()}"}


def _is_direct(address: tuple[str, int], environment: Mapping[str, str]) -> bool:
    """Return whether no_proxy covers the host, as curl reads it: by domain, address or address range. urllib does not support ranges."""
    host, port = address
    if f".{host}".endswith(".localhost") or proxy_bypass(f"{host}:{port}", environment):
        return True
    try:
        found = ipaddress.ip_address(host)
    except ValueError:
        return False
    return found.is_loopback or any(_covers(entry, found) for entry in re.split(r"[\s,]+", environment.get("no", "")))


def _covers(entry: str, address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> bool:
    try:
        return address in ipaddress.ip_network(entry, strict=False)
    except ValueError:
        return False
