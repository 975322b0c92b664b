# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Relay bytes between two connections, and run the asyncio thread that serves them."""

from __future__ import annotations

import asyncio
import contextlib
import threading
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

CONNECT_SECONDS = 20.0
_CHUNK = 1 << 16
Stream = tuple[asyncio.StreamReader, asyncio.StreamWriter]


@dataclass
class Passed:
    """Counters of the traffic to and from a host of the real network. The content is not read."""

    connections: int = 0
    sent: int = 0
    received: int = 0


@dataclass
class Traffic:
    """Traffic by host, and error messages."""

    passed: dict[str, Passed] = field(default_factory=lambda: defaultdict(Passed))
    problems: list[str] = field(default_factory=list)

    def problem(self, text: str) -> None:
        if text not in self.problems[-100:]:
            self.problems.append(text)


async def connect(address: tuple[str, int]) -> Stream:
    """Open a TCP connection. Raises OSError, or TimeoutError after CONNECT_SECONDS."""
    return await asyncio.wait_for(asyncio.open_connection(*address), CONNECT_SECONDS)


async def pump(client: Stream, server: Stream, passed: Passed | None = None) -> None:
    """Copy both ways until both sides finish. If either side breaks, close both."""
    passed = passed or Passed()
    passed.connections += 1

    async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter, counted: str) -> None:
        with contextlib.suppress(OSError, asyncio.IncompleteReadError):
            while data := await source.read(_CHUNK):
                setattr(passed, counted, getattr(passed, counted) + len(data))
                target.write(data)
                await target.drain()
        with contextlib.suppress(OSError, RuntimeError):
            if target.can_write_eof():
                target.write_eof()
            else:  # TLS can't half-close a connection
                target.close()

    try:
        await asyncio.gather(copy(client[0], server[1], "sent"), copy(server[0], client[1], "received"))
    finally:
        for writer in (server[1], client[1]):
            writer.close()


class Loop:
    """An asyncio loop in a thread. Leaving ``with`` stops it and aborts open connections."""

    def __init__(self) -> None:
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, name="world", daemon=True)
        self._held: set[asyncio.Task[Any] | None] = set()

    def __enter__(self) -> Loop:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.call(self._end())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def call(self, work: Any) -> Any:
        """Run a coroutine from another thread, and return its result."""
        return asyncio.run_coroutine_threadsafe(work, self._loop).result(30)

    @contextlib.contextmanager
    def serving(self, handle: Any, host: str, port: int, **options: Any) -> Iterator[int]:
        """Serve TCP connections and yield the port. ``handle(reader, writer)``: a coroutine."""

        async def held(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            # Keep a reference to the task: asyncio drops its own when the client disconnects, even while the task still awaits the answer.
            task = asyncio.current_task()
            self._held.add(task)
            try:
                await handle(reader, writer)
            except asyncio.CancelledError:  # the loop is shutting down; asyncio would print this error
                writer.transport.abort()
            finally:
                self._held.discard(task)

        server = self.call(asyncio.start_server(held, host, port, **options))
        try:
            yield int(server.sockets[0].getsockname()[1])
        finally:
            self.call(_closed(server))

    @contextlib.contextmanager
    def datagrams(self, protocol: Any, host: str, port: int) -> Iterator[int]:
        """Serve UDP and yield the port. ``protocol()``: returns an asyncio protocol."""
        transport, _ = self.call(self._loop.create_datagram_endpoint(protocol, local_addr=(host, port)))
        try:
            yield int(transport.get_extra_info("sockname")[1])
        finally:
            self._loop.call_soon_threadsafe(transport.close)

    async def _end(self) -> None:
        await self._loop.shutdown_default_executor()
        while tasks := asyncio.all_tasks() - {asyncio.current_task()}:
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)


async def _closed(server: asyncio.Server) -> None:
    server.close()
