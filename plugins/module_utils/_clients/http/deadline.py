# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""End a request in time. A socket's timeout limits only each read, so a server that keeps sending would outlast it."""

from __future__ import annotations

import http.client
import io
import math
import socket
import time
from typing import Any


class Deadline:
    """Begins when it is created. ``silence``: the longest wait for further bytes."""

    def __init__(self, seconds: float, silence: float = math.inf) -> None:
        self._end, self.silence = time.monotonic() + seconds, silence

    def limit(self, connection: socket.socket) -> None:
        """Give the next operation on a socket the time that is left. Raise ``TimeoutError`` if there is none."""
        left = self._end - time.monotonic()
        if left <= 0:
            raise TimeoutError("timed out")
        connection.settimeout(min(left, self.silence))

    def reader(self, connection: socket.socket) -> io.BufferedReader:
        """Return the incoming bytes of a socket, which stays open until the reader is closed."""
        return io.BufferedReader(_Timed(connection, self))


class TimedResponse(http.client.HTTPResponse):
    """A response whose every byte counts against the deadline: the head, the framing of chunks, and the body."""

    def __init__(self, sock: socket.socket, method: str | None = None, *, deadline: Deadline) -> None:
        super().__init__(sock, method=method)
        self.fp.close()
        self.fp = deadline.reader(sock)


class _Timed(io.RawIOBase):
    def __init__(self, connection: socket.socket, deadline: Deadline) -> None:
        self._connection, self._deadline = connection, deadline
        self._stream = connection.makefile("rb", buffering=0)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int | None:
        self._deadline.limit(self._connection)
        return self._stream.readinto(buffer)

    def close(self) -> None:
        self._stream.close()
        super().close()
