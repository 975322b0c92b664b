# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Threads: HTTP servers with one for each connection, and controllers that look at the real cluster every second."""

from __future__ import annotations

import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from simulator.world.errors import WorldError

_HANDSHAKE_SECONDS = 30
_LOOK_SECONDS = 1.0


@contextmanager
def looking(look: Callable[[], object], name: str, trouble: Callable[[str], None]) -> Iterator[None]:
    """Call ``look`` in a thread about once a second. Report each failure to ``trouble``; retry after a WorldError, and stop after any other error."""
    ended = threading.Event()

    def work() -> None:
        while not ended.wait(_LOOK_SECONDS):
            try:
                look()
            except WorldError as error:
                trouble(str(error))
            except Exception as error:
                trouble(f"{type(error).__name__} stopped this controller; see the traceback in the log of the simulated AWS")
                raise

    thread = threading.Thread(target=work, name=name, daemon=True)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


class Server(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 128
    context: ssl.SSLContext | None = None

    @classmethod
    @contextmanager
    def running(cls, address: tuple[str, int], handler: type[BaseHTTPRequestHandler], context: ssl.SSLContext | None = None) -> Iterator[int]:
        """Serve and yield the port. ``context``: for TLS."""
        server = cls(address, handler)
        server.context = context
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True)
        thread.start()
        try:
            yield int(server.server_address[1])
        finally:
            server.shutdown()
            server.server_close()
            thread.join()

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Do the handshake in the connection's own thread, so that a stalled client blocks no others."""
        try:
            if self.context is not None:
                request.settimeout(_HANDSHAKE_SECONDS)
                request = self.context.wrap_socket(request, server_side=True)
            super().finish_request(request, client_address)
        except OSError:
            pass  # the client disconnected
        finally:
            request.close()
