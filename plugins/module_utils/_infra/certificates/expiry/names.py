# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether a certificate matches the name or address that a client requests (RFC 9525, which replaces RFC 6125). Pure."""

from __future__ import annotations

import ipaddress
import re
import unicodedata
from encodings import idna

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Problem

_SHOWN = 5
_DEVIATIONS = "ßς\u200c\u200d"  # IDNA 2003, which Python has, replaces these. Browsers and curl keep them (UTS #46 §1.3.2).
# As in OpenSSL and browsers, the star is the whole first label, and never stands for all of a top-level domain. OpenSSL allows no underscores with it.
_WILDCARD = re.compile(r"\*(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?){2,}")
_LABEL = re.compile(r"[a-z0-9-]+")


def check(peer: str, leaf: Certificate) -> list[Problem]:
    """Return the problem ``wrong_name``, or none. Only subject alternative names count: RFC 9525 and Chrome since version 58 ignore the common name."""
    if matches(peer, leaf.names):
        return []
    usable = [name.partition(":")[2] for name in leaf.names if name.startswith(("dns:", "ip:"))]
    if not usable:
        return [Problem("wrong_name", f"the certificate is for no host at all: it has no subject alternative names, and clients ignore «{leaf.subject}»")]
    more = f" and {len(usable) - _SHOWN} more" if len(usable) > _SHOWN else ""
    return [Problem("wrong_name", f"the certificate is not for {peer}, but for {', '.join(usable[:_SHOWN])}{more}")]


def matches(peer: str, names: tuple[str, ...]) -> bool:
    """Return whether any of ``names`` (``dns:…``, ``ip:…``) covers the peer. Addresses match only addresses, and hosts only DNS names."""
    address = _address(peer)
    if address is not None:
        return any(_address(name[3:]) == address for name in names if name.startswith("ip:"))
    host = a_labels(peer)
    return bool(host) and any(_covers(name[4:].lower(), host) for name in names if name.startswith("dns:"))


def a_labels(host: str) -> str:
    """Normalize a host name as in certificates and DNS: lower case, no dot at the end, international labels as ``xn--…``; "" if it is invalid."""
    host = host.rstrip(".")
    if host.isascii():
        return host.lower()
    try:
        return ".".join(map(_a_label, idna.dots.split(host)))
    except UnicodeError:
        return ""


def _a_label(label: str) -> str:
    if not set(label) & set(_DEVIATIONS):
        return label.encode("idna").decode().lower()
    mapped = "".join(character if character in _DEVIATIONS else idna.nameprep(character) for character in label)
    return f"xn--{unicodedata.normalize('NFC', mapped).encode('punycode').decode()}"


def _covers(pattern: str, host: str) -> bool:
    if pattern == host:
        return True
    first, _, behind = host.partition(".")
    return pattern == f"*.{behind}" and bool(_WILDCARD.fullmatch(pattern) and _LABEL.fullmatch(first))


def _address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    if ":" not in text and not text[-1:].isdigit():
        return None  # the usual case, so avoid a slow exception
    try:
        return ipaddress.ip_address(text.strip("[]").partition("%")[0])  # ignore the zone, which is a local interface and never in a certificate
    except ValueError:
        return None
