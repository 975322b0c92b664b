# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP requests and responses as values, and ``Transport``, the interface that tests and wrappers implement."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Protocol


@dataclass(frozen=True)
class Body:
    """A request body of ``size`` bytes that is generated while it is sent. Each call of ``chunks`` starts at the beginning."""

    size: int
    chunks: Callable[[], Generator[bytes, None, None]]


@dataclass(frozen=True)
class Request:
    """A request to an absolute URL. A ``Path`` or ``Body`` is streamed; ``deadline`` is in seconds for the whole exchange."""

    method: str
    url: str
    headers: Mapping[str, str] = field(default_factory=dict)
    body: bytes | Path | Body | None = None
    deadline: float = 30.0


@dataclass(frozen=True)
class Response:
    """A response. Header names are in lower case; a header that occurs several times has several values. ``phrase``: the text of the status line."""

    status: int
    headers: Mapping[str, tuple[str, ...]]
    body: bytes
    url: str
    phrase: str = ""

    def header(self, name: str) -> str:
        """Return the first value of a header, or ""."""
        return (self.headers.get(name.lower()) or ("",))[0]


class Sink(Protocol):
    """The target of a response body. A retry seeks to its start and truncates it."""

    def write(self, data: bytes, /) -> int: ...
    def seek(self, position: int, /) -> int: ...
    def truncate(self) -> int: ...


class Stream(Protocol):
    """A response whose body has not been read yet. It can be read once."""

    @property
    def head(self) -> Response:
        """Status and headers, with an empty body."""
        ...

    def chunks(self) -> Iterator[bytes]:
        """Yield the body in chunks of at most 1 MiB. Raise ``Unreachable`` if it is incomplete."""
        ...

    def receive(self, sink: Sink | None = None) -> Response:
        """Read the whole body: for status 200 into ``sink`` if given, otherwise into the response. A second call returns the same response."""
        ...

    def close(self) -> None:
        """Return the connection to the pool, or close it if the body was not read completely."""
        ...


class Transport(Protocol):
    def send(self, request: Request, sink: Sink | None = None) -> Response:
        """Send a request and read the response. The body of a 200 goes to ``sink``, if given, in chunks of 1 MiB. Raise ``Unreachable``."""
        ...

    def open(self, request: Request) -> Stream:
        """Send a request and return before the body of the response is read. Raise ``Unreachable``."""
        ...

    def close(self) -> None: ...
