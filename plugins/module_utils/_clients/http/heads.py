# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read responses that browsers take and http.client does not: with early hints, or with over 100 headers."""

from __future__ import annotations

import io
import re
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import HEAD_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.deadline import TimedResponse
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import LargeHead

_INTERIM = re.compile(rb"HTTP/1\.\d 1(?!01)\d\d")
_FRAMING = (b"connection:", b"content-length:", b"transfer-encoding:")
_NEEDED = (*_FRAMING, b"grpc-status:", b"location:", b"server:", b"x-amzn-waf-action:")
_MOST_HEADERS = 90
_LONGEST_LINE = 1 << 16


class FinalResponse(TimedResponse):
    """The response after all interim ones. Of very many headers, it has those that Slipway reads, and the first."""

    def begin(self) -> None:
        self.fp = io.BufferedReader(_Rejoined(_final_head(self.fp), self.fp))
        super().begin()


def _final_head(stream: io.BufferedReader) -> bytes:
    """Leave a first line that is not HTTP to http.client, which names the fault."""
    status_line, room = b"", HEAD_BYTES.most
    headers: list[bytes] = []
    while True:
        line = stream.readline(room + 1)
        room -= len(line)
        if room < 0:
            raise LargeHead
        if not status_line and not line.startswith(b"HTTP/"):
            return line
        if not status_line:
            status_line = line
        elif line.strip():
            headers.append(line)
        elif _INTERIM.match(status_line):
            status_line, headers = b"", []
        else:
            return b"".join([status_line, *_few(headers), b"\r\n"])


def _few(headers: list[bytes]) -> list[bytes]:
    short = [header for header in headers if len(header) <= _LONGEST_LINE]
    if len(short) <= _MOST_HEADERS:
        return short
    return sorted(short, key=lambda header: not header.lower().startswith(_NEEDED))[:_MOST_HEADERS]


class _Rejoined(io.RawIOBase):
    """A head, followed by the rest of a stream."""

    def __init__(self, head: bytes, rest: io.BufferedReader) -> None:
        self._head, self._rest = io.BytesIO(head), rest

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if count := self._head.readinto(buffer):
            return count
        arrived = self._rest.read1(len(buffer))
        buffer[: len(arrived)] = arrived
        return len(arrived)

    def close(self) -> None:
        self._rest.close()
        super().close()
