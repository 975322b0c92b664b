# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a conversation with MySQL or MariaDB by a login, which the server refuses.

The server counts each connection that ends before a login, and blocks the host at ``max_connect_errors`` of them. It
does not count a refused login. Source: "DNS Lookups and the Host Cache" in MySQL's manual.
"""

from __future__ import annotations

from typing import Protocol

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.wire import Steps

SSL = 0x800
USER = b"slipway-certificate-check"
_CAPABILITIES = 0x200 | 0x8000 | 0x80000  # PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH
_OK, _SWITCH, _ERROR, _QUIT = b"\x00", b"\xfe", b"\xff", b"\x01"
_MOST_TURNS = 4
_SIZES = {b"client_ed25519": (64,), b"parsec": (0, 96)}
"""Sizes of the answers to a plugin that takes an empty one for a broken handshake."""


class Channel(Protocol):
    """A connection, with or without TLS."""

    def send(self, data: bytes) -> Steps[None]: ...

    def exactly(self, size: int) -> Steps[bytes]: ...


def is_first_packet(data: bytes) -> bool:
    """Tell whether a server's first bytes are MySQL's greeting, or its error in place of one."""
    return data[2:5] in (b"\0\0\x0a", b"\0\0\xff")


def packet(number: int, content: bytes) -> bytes:
    return len(content).to_bytes(3, "little") + bytes([number & 0xFF]) + content


def introduction(is_secure: bool) -> bytes:
    """Return Protocol::SSLRequest, with which Protocol::HandshakeResponse41 begins, too."""
    capabilities = _CAPABILITIES | (SSL if is_secure else 0)
    return capabilities.to_bytes(4, "little") + (1 << 24).to_bytes(4, "little") + b"\x21" + bytes(23)


def log_in(channel: Channel, is_secure: bool) -> Steps[None]:
    """Log in without a password, and answer until the server has decided. Raise ``OSError`` or ``Stop``."""
    login = introduction(is_secure) + USER + b"\0\0mysql_native_password\0"
    yield from channel.send(packet(2 if is_secure else 1, login))
    sizes: list[int] = []
    for _ in range(_MOST_TURNS):
        header = yield from channel.exactly(4)
        answer = yield from channel.exactly(min(int.from_bytes(header[:3], "little"), 0xFFFF))
        if answer[:1] == _ERROR:
            return
        if answer[:1] == _OK:  # the server has an anonymous account
            yield from channel.send(packet(0, _QUIT))
            return
        if answer[:1] == _SWITCH:
            sizes = list(_SIZES.get(answer[1:].partition(b"\0")[0], ()))
        yield from channel.send(packet(header[3] + 1, bytes(sizes.pop(0) if sizes else 0)))
