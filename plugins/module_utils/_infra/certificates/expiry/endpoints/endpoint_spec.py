# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse endpoints: ``example.com``, ``[2001:db8::1]:8443``, or a mapping with more settings. Pure."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.proxies import credentials, proxy_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.limits import thresholds
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Thresholds
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.names import a_labels

# Protocols that begin in plain text, by their port (IANA). On other ports, the endpoint must name the protocol.
STARTTLS_PORTS = {
    21: "ftp",
    25: "smtp",
    110: "pop3",
    143: "imap",
    389: "ldap",
    587: "smtp",
    3306: "mysql",
    5222: "xmpp",
    5269: "xmpp-server",
    5432: "postgres",
}
STARTTLS = (*sorted(set(STARTTLS_PORTS.values())), "none")
KEYS = ("host", "port", "server_name", "addresses", "starttls", "ehlo_name", "proxy", "client_certificate", "client_key", "verify", "all_keys", "thresholds")
"""The keys in an inventory, where the variable's name says which machine probes. A task also has ``from_host``."""
_SERVER = ("host", "port", "server_name", "starttls")  # the keys that identify the server


@dataclass(frozen=True)
class Endpoint:
    """A TLS server. ``host``: a name (A-labels) or an address. ``server_name``: the name to request by SNI and to check; "" for an address, which is
    checked itself, without SNI. ``addresses``: the addresses to connect to; () for all that the host resolves to. ``starttls``: a protocol of
    ``STARTTLS_PORTS`` or None. ``proxy``: ``host:port`` of an HTTP proxy (CONNECT) or None. ``proxy_authorization``: the value of Proxy-Authorization,
    or "". ``client_certificate`` and ``client_key``: paths of PEM files or None. ``verify``: whether to check names and trust. ``thresholds``: the
    endpoint's own, or None. ``ehlo_name``: the client's name for SMTP, or "". ``all_keys``: whether to ask for each type of key.
    """

    host: str
    port: int = 443
    server_name: str = ""
    addresses: tuple[str, ...] = ()
    starttls: str | None = None
    proxy: str | None = None
    proxy_authorization: str = field(default="", repr=False)
    client_certificate: str | None = None
    client_key: str | None = None
    verify: bool = True
    thresholds: Thresholds | None = None
    ehlo_name: str = ""
    all_keys: bool = True
    from_host: bool | None = None
    """Whether the task's host probes it, and not the controller; None if nobody has said so."""

    @property
    def name(self) -> str:
        """``example.com:443``, ``[2001:db8::1]:443``."""
        return _netloc(self.host, self.port)

    @property
    def peer(self) -> str | None:
        """The name or address that the certificate must match; None if verification is off (``ObservedCertificate.peer``)."""
        return (self.server_name or self.host) if self.verify else None


def endpoints(written: Sequence[Any], base: Thresholds, verify: bool = True, proxies: Mapping[str, str] | None = None) -> Iterator[Endpoint]:
    """Parse a list of endpoints. Merge entries for the same server unless they contradict each other, because an inventory may add settings to a server
    that a role declares. Entries that differ in a check, even by its default, are both judged.
    """
    servers: dict[tuple[str, int, str, str | None, bool], list[dict[str, Any]]] = {}
    with_base: list[dict[str, Any]] = []
    for place, each in enumerate(written):
        made = endpoint(each, f"endpoints[{place}]", base, verify, proxies)
        said = {key: value for key, value in each.items() if key not in _SERVER and value is not None} if isinstance(each, Mapping) else {}
        entries = servers.setdefault((made.host, made.port, made.server_name, made.starttls, bool(made.from_host)), [])
        said |= {"verify": made.verify, "all_keys": made.all_keys}
        same = next((entry for entry in entries if entry | said == said | entry), None)
        if same is None:
            entries.append(same := {})
        same.update(said)
        if made.thresholds is None:
            with_base.append(same)
    for (host, port, server_name, starttls, _), entries in servers.items():
        for said in entries:
            server = {"host": host, "port": port, "server_name": server_name, "starttls": starttls or "none"}
            merged = endpoint({**server, **said}, "endpoints", base, verify, proxies)
            yield merged
            if _is_laxer(merged.thresholds, base) and any(said is each for each in with_base):
                yield replace(merged, thresholds=None)


def _is_laxer(own: Thresholds | None, base: Thresholds) -> bool:
    pairs = ((own.warning, base.warning), (own.critical, base.critical)) if own else ()
    return any(one.days < other.days or one.fraction < other.fraction for one, other in pairs)


def endpoint(written: Any, where: str, base: Thresholds, verify: bool = True, proxies: Mapping[str, str] | None = None) -> Endpoint:
    """Parse an endpoint from a string or a mapping. ``where``: its name in errors. Raise ``InvalidInput``.

    ``proxies``: the machine's, as ``getproxies_environment`` returns them. They apply to endpoints without STARTTLS and without explicit addresses.
    """
    if isinstance(written, str):
        written = {"host": written}
    if not isinstance(written, Mapping) or not isinstance(written.get("host"), str):
        raise InvalidInput(f"{where}: write host, host:port, or a mapping with the key host")
    check_keys(written, (*KEYS, "from_host"), where)
    host, port = split(written["host"], where)
    port = _port(written["port"], f"{where}.port") if written.get("port") is not None else port or 443
    starttls = _starttls(written.get("starttls"), port, f"{where}.starttls")
    certificate, key = written.get("client_certificate"), written.get("client_key")
    if key and not certificate:
        raise InvalidInput(f"{where}: client_key without client_certificate; set both, or set client_certificate to a file with both")
    proxy, authorization = _proxy(written.get("proxy"), f"{where}.proxy"), ""
    from_host = None if written.get("from_host") is None else _bool(written["from_host"], f"{where}.from_host")
    if proxies and not from_host and "proxy" not in written and starttls == "none" and not written.get("addresses"):
        proxy, authorization = _of_the_machine(_netloc(host, port), proxies)
    return Endpoint(
        host=host,
        port=port,
        server_name=_server_name(written.get("server_name"), host, f"{where}.server_name"),
        addresses=tuple(_address(each, f"{where}.addresses") for each in _list(written.get("addresses"), f"{where}.addresses")),
        starttls=None if starttls == "none" else starttls,
        proxy=proxy,
        proxy_authorization=authorization,
        client_certificate=certificate or None,
        client_key=key or None,
        verify=_bool(written.get("verify", verify), f"{where}.verify"),
        thresholds=thresholds(written.get("thresholds"), f"{where}.thresholds", base) if written.get("thresholds") else None,
        ehlo_name=_ehlo_name(written.get("ehlo_name"), starttls, f"{where}.ehlo_name"),
        all_keys=_bool(written.get("all_keys", True), f"{where}.all_keys"),
        from_host=from_host,
    )


def split(text: str, where: str) -> tuple[str, int | None]:
    """Split ``host``, ``host:port``, ``address`` or ``[address]:port`` into host and port. Raise ``InvalidInput``."""
    text = text.strip()
    if "://" in text or "/" in text or "@" in text or any(character.isspace() for character in text):
        raise InvalidInput(f"{where}: {text!r} is not a host; write host or host:port, without scheme and path")
    if text.startswith("["):
        inside, closed, behind = text[1:].partition("]")
        if not closed or (behind and not behind.startswith(":")) or ":" not in inside:
            raise InvalidInput(f"{where}: {text!r} is not an IPv6 address with a port; write [2001:db8::1]:443")
        return _host(inside, where), _port(behind[1:], where) if behind else None
    if text.count(":") == 1:
        host, _, port = text.partition(":")
        return _host(host, where), _port(port, where)
    return _host(text, where), None


def _starttls(written: Any, port: int, where: str) -> str:
    protocol: str = written or STARTTLS_PORTS.get(port, "none")
    if protocol not in STARTTLS:
        raise InvalidInput(f"{where}: {protocol!r} is not known; choose from {', '.join(STARTTLS)}")
    return protocol


def _netloc(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def _host(text: str, where: str) -> str:
    if ":" in text or text.replace(".", "").isdigit():
        return _address(text, where)
    host = a_labels(text)
    if not host or len(host) > 253 or not all(0 < len(label) < 64 for label in host.split(".")):
        raise InvalidInput(f"{where}: {text!r} is not a valid host name")
    return host


def _address(text: Any, where: str) -> str:
    bare, zone = str(text).partition("%")[::2]
    try:
        address = str(ipaddress.ip_address(bare))
    except ValueError:
        raise InvalidInput(f"{where}: {text!r} is not an IP address") from None
    return f"{address}%{zone}" if zone else address


def _port(written: Any, where: str) -> int:
    try:
        port = int(str(written))
    except ValueError:
        port = 0
    if not 0 < port < 65536:
        raise InvalidInput(f"{where}: {written!r} is not a port; write a number from 1 to 65535")
    return port


def _server_name(written: Any, host: str, where: str) -> str:
    if written:
        return _host(str(written), where)
    try:
        ipaddress.ip_address(host.partition("%")[0])
    except ValueError:
        return host
    return ""


def _ehlo_name(written: Any, starttls: str, where: str) -> str:
    if not written:
        return ""
    if starttls != "smtp":
        raise InvalidInput(f"{where}: only SMTP uses it; set starttls: smtp, or remove it")
    return split(str(written), where)[0]


def _proxy(written: Any, where: str) -> str | None:
    if not written or written == "none":
        return None
    host, port = split(str(written).removeprefix("http://").rstrip("/"), where)
    if port is None:
        raise InvalidInput(f"{where}: {written!r} has no port; write host:port")
    return _netloc(host, port)


def _of_the_machine(netloc: str, proxies: Mapping[str, str]) -> tuple[str | None, str]:
    """Return ``Endpoint.proxy`` and ``Endpoint.proxy_authorization``."""
    found = proxy_of(netloc, proxies)
    if found is None:
        return None, ""
    return _netloc(str(found.hostname), found.port or 80), credentials(found).get("Proxy-Authorization", "")


def _list(written: Any, where: str) -> list[Any]:
    if written is None:
        return []
    if isinstance(written, str):
        return [written]
    if not isinstance(written, list | tuple):
        raise InvalidInput(f"{where}: write a list of addresses")
    return list(written)


def _bool(written: Any, where: str) -> bool:
    if not isinstance(written, bool):
        raise InvalidInput(f"{where}: write true or false")
    return written
