# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Use the machine's HTTP proxy (https_proxy and no_proxy) in the same way as curl, podman and boto3.

Requests are tunnelled with CONNECT (RFC 9110 §9.3.6), so the proxy sees host names but no content.
"""

from __future__ import annotations

import base64
import http.client
import ipaddress
import re
import ssl
from collections.abc import Mapping
from urllib.parse import SplitResult, unquote, urlsplit
from urllib.request import getproxies_environment

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls


def proxy_of(netloc: str, environment: Mapping[str, str] | None = None) -> SplitResult | None:
    """Return the proxy for a host over TLS. Return None for a direct connection, which hosts on this machine always get.

    ``environment`` has the format of ``getproxies_environment``. Raise ``InvalidInput`` if the proxy is not an HTTP proxy.
    """
    proxies = dict(getproxies_environment() if environment is None else environment)
    if not proxies.get("https") or is_direct(urls.origin(f"https://{netloc}"), proxies.get("no", "")):
        return None
    found = urlsplit(proxies["https"] if "//" in proxies["https"] else f"//{proxies['https']}", "http")
    if found.scheme != "http" or not found.hostname:
        # Do not quote the address: it may contain a password.
        raise InvalidInput("https_proxy is not the address of an HTTP proxy; write it as http://host:port")
    return found


def is_direct(server: urls.Origin, no_proxy: str) -> bool:
    """Tell whether a server is reached without the proxy: it is on this machine, or ``no_proxy`` contains it.

    Entries are separated by commas or blanks: ``*`` for all servers, a domain with its subdomains (``example.org``, ``.example.org``),
    ``*.example.org`` for subdomains only, an address, or a range of addresses (``10.0.0.0/8``). Each may end with a port.
    """
    if f".{server.host}".endswith(".localhost"):
        return True
    entries = [entry.lower() for entry in re.split(r"[\s,]+", no_proxy) if entry]
    try:
        address = ipaddress.ip_address(server.host.partition("%")[0])
    except ValueError:
        return any(_is_below(server, entry) for entry in entries)
    # Also compare the whole entry, because the end of an IPv6 address may look like a port.
    return address.is_loopback or any(entry == "*" or _covers(entry, address) or _covers(_of_port(entry, server.port), address) for entry in entries)


def _is_below(server: urls.Origin, entry: str) -> bool:
    domain = _of_port(entry, server.port)
    if domain.startswith("*."):
        return server.host.endswith(domain[1:])
    return entry == "*" or (domain.strip(".") != "" and f".{server.host}".endswith(f".{domain.strip('.')}"))


def _covers(entry: str, address: ipaddress.IPv4Address | ipaddress.IPv6Address) -> bool:
    try:
        return address in ipaddress.ip_network(entry.replace("[", "").replace("]", ""), strict=False)
    except ValueError:
        return False


def _of_port(entry: str, port: int) -> str:
    """Return an entry without its port, or "" if it has another port."""
    name, colon, given = entry.rpartition(":")
    if not colon or not given.isdecimal():
        return entry
    return name if int(given) == port else ""


def connect(netloc: str, context: ssl.SSLContext, timeout: float, blocksize: int) -> http.client.HTTPSConnection:
    """Create a connection, which opens at the first request. ``timeout``: seconds."""
    proxy = proxy_of(netloc)
    if proxy is None:
        return http.client.HTTPSConnection(netloc, timeout=timeout, context=context, blocksize=blocksize)
    connection = http.client.HTTPSConnection(str(proxy.hostname), proxy.port or 80, timeout=timeout, context=context, blocksize=blocksize)
    host = urlsplit(f"//{netloc}")
    connection.set_tunnel(str(host.hostname), host.port or 443, credentials(proxy))
    return connection


def credentials(proxy: SplitResult) -> dict[str, str]:
    """Return the authorization header for the user in a proxy's address, if there is one."""
    if not proxy.username:
        return {}
    pair = f"{unquote(proxy.username)}:{unquote(proxy.password or '')}"
    return {"Proxy-Authorization": f"Basic {base64.b64encode(pair.encode()).decode()}"}
