# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send one unary gRPC call in HTTP/2 without TLS, as a gateway does to a pod (RFC 9113; RFC 7541 for the headers).

The headers of the response stay undecoded: that they arrive is the answer.
"""

from __future__ import annotations

import socket
import struct
from collections.abc import Mapping

from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import CALL, EMPTY_MESSAGE

_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_DATA, _HEADERS, _RESET, _SETTINGS, _GO_AWAY = 0, 1, 3, 4, 7
_END_STREAM, _ACK, _END_HEADERS = 1, 1, 4
_FRAME_HEAD, _LARGEST_FRAME, _MOST_FRAMES = 9, 1 << 14, 100
_CONNECTION, _STREAM = 0, 1


def call(connection: socket.socket, authority: str, path: str) -> bytes:
    """Send an empty message, and return the messages of the response. Raise ``OSError`` if there is no response."""
    headers = {":method": "POST", ":scheme": "http", ":path": path, ":authority": authority, **CALL}
    request = (
        _frame(_SETTINGS, 0, _CONNECTION, b""),
        _frame(_HEADERS, _END_HEADERS, _STREAM, _header_block(headers)),
        _frame(_DATA, _END_STREAM, _STREAM, EMPTY_MESSAGE),
    )
    connection.sendall(_PREFACE + b"".join(request))
    has_answered, messages = False, b""
    for _ in range(_MOST_FRAMES):
        kind, flags, payload = _read_frame(connection)
        if kind == _SETTINGS and not flags & _ACK:
            connection.sendall(_frame(_SETTINGS, _ACK, _CONNECTION, b""))
        has_answered |= kind == _HEADERS
        messages += payload if kind == _DATA else b""
        if kind in (_RESET, _GO_AWAY) or (kind in (_HEADERS, _DATA) and flags & _END_STREAM):
            break
    if not has_answered:
        raise ConnectionError("the server ended the call without a response")
    return messages


def _frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def _header_block(headers: Mapping[str, str]) -> bytes:
    """Write each header as a literal that no table keeps."""
    return b"".join(b"\0" + _string(name.lower()) + _string(value) for name, value in headers.items())


def _string(text: str) -> bytes:
    """Put the length first, as an integer with a prefix of 7 bits."""
    data = text.encode()
    if len(data) < 127:
        return bytes([len(data)]) + data
    length, rest = [127], len(data) - 127
    while rest >= 128:
        length.append(rest % 128 + 128)
        rest //= 128
    return bytes([*length, rest]) + data


def _read_frame(connection: socket.socket) -> tuple[int, int, bytes]:
    head = _read(connection, _FRAME_HEAD)
    length = int.from_bytes(head[:3], "big")
    if length > _LARGEST_FRAME:
        raise ConnectionError("the server does not speak HTTP/2")
    return head[3], head[4], _read(connection, length)


def _read(connection: socket.socket, count: int) -> bytes:
    data = b""
    while len(data) < count:
        chunk = connection.recv(count - len(data))
        if not chunk:
            raise ConnectionError("the server closed the connection")
        data += chunk
    return data
