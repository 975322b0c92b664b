# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send requests to a URL as its users do."""

from __future__ import annotations

import http.client
import socket
import ssl
import time
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import verifying
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.heads import FinalResponse
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.proxies import credentials, proxy_of

REQUEST_SECONDS = 10.0
CONNECT_SECONDS = 3.0
FAILURES = (OSError, http.client.HTTPException)
"""Errors of a request without a response."""
GRPC = "grpcs"
"""The scheme of an address that takes gRPC over TLS."""
CALL = {"Content-Type": "application/grpc", "TE": "trailers"}
HEALTH = "/grpc.health.v1.Health/Check"
EMPTY_MESSAGE, UNAVAILABLE = bytes(5), "14"
_CHUNK = 1 << 16


class Unconnected(OSError):
    """There is no connection, so no request was sent."""


@dataclass(frozen=True)
class Response:
    """The names of ``headers`` are in lower case. ``body`` may be only its beginning."""

    status: int
    headers: Mapping[str, str]
    body: bytes = b""


def curl_arguments(url: str) -> list[str]:
    """Return the arguments with which curl asks a URL as ``HttpEndpoint.get`` does."""
    if not url.startswith(f"{GRPC}:"):
        return [url]
    headers = [word for name, value in CALL.items() for word in ("--header", f"{name}: {value}")]
    return [*headers, "--data", "", f"https{url.removeprefix(GRPC).rstrip('/')}{HEALTH}"]


class HttpEndpoint:
    """A host with its CA certificates. Each request has a new connection.

    Names below localhost always use the loopback address (RFC 6761 §6.3), regardless of the resolver. Others use the machine's proxy if there is one.
    ``ca``: further authorities in PEM. ``tunnel`` opens the connections to a host that this machine can't reach.
    """

    def __init__(self, url: str, ca_file: Path | None, ca: str = "", tunnel: Callable[[], socket.socket] | None = None) -> None:
        parts = urlsplit(url)
        self.path = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
        self._host = parts.hostname or ""
        self._grpc, secure = parts.scheme == GRPC, parts.scheme in ("https", GRPC)
        self._port = parts.port or (443 if secure else 80)
        self._context = verifying.context(str(ca_file) if ca_file else None) if secure else None
        if self._context and ca:
            self._context.load_verify_locations(cadata=ca)
        self._tunnel = tunnel
        self._address = "127.0.0.1" if f".{self._host}".endswith(".localhost") else self._host
        self._proxy = proxy_of(f"{self._host}:{self._port}") if self._context and not tunnel else None

    def get(self, path: str, headers: Mapping[str, str] | None = None) -> tuple[int, bytes]:
        """Return the status and the body of a response. Raise one of ``FAILURES`` if there is none within 10 s.

        An address for gRPC gets a health check instead, which the gateway turns into HTTP/2. Each answer of the service
        is 200, also that it lacks this method.
        """
        if self._grpc:
            return self.send(path.rstrip("/") + HEALTH, {**CALL, **(headers or {})}, EMPTY_MESSAGE)
        return self.send(path, headers)

    def send(self, path: str, headers: Mapping[str, str] | None = None, body: bytes | None = None) -> tuple[int, bytes]:
        """Send a POST if there is a body, and otherwise a GET."""
        with closing(self._connection()) as connection:
            answer = self._request(connection, path, headers or {}, body)
            # Envoy says so with the status 200 if no pod answers.
            return 503 if answer.getheader("grpc-status") == UNAVAILABLE else answer.status, answer.read()

    def look(self, path: str, headers: Mapping[str, str], body: bytes | None, most: Callable[[int], int]) -> Response:
        """Send a request like ``send``, but read only ``most(status)`` bytes of the body, which may be a stream.

        Raise ``Unconnected`` if there is no connection within 3 s, and another of ``FAILURES`` without a response.
        A body of a known length up to 1 MiB is no stream, so it must arrive whole.
        """
        with closing(self._connection()) as connection:
            connection.timeout = CONNECT_SECONDS
            try:
                connection.connect()
            except FAILURES as error:
                raise Unconnected(str(error) or type(error).__name__) from None
            connection.sock.settimeout(REQUEST_SECONDS)
            with self._request(connection, path, headers, body) as answer:
                received = {name.lower(): value for name, value in answer.getheaders()}
                promised = answer.length if answer.length and answer.length <= MIB else 0
                arrived = _beginning(answer, max(promised, most(answer.status)))
        if len(arrived) < promised:
            raise http.client.IncompleteRead(b"", promised)
        return Response(answer.status, received, arrived)

    def _connection(self) -> _Connection:
        if not self._proxy:
            return _Connection(self._address, self._port, self._host, self._context, self._tunnel)
        connection = _Connection(str(self._proxy.hostname), self._proxy.port or 80, self._host, self._context)
        connection.set_tunnel(self._host, self._port, credentials(self._proxy))
        return connection

    def _request(
        self,
        connection: _Connection,
        path: str,
        headers: Mapping[str, str],
        body: bytes | None,
    ) -> http.client.HTTPResponse:
        own = {"Host": f"{self._host}:{self._port}", "User-Agent": "slipway-verify"}
        connection.request("GET" if body is None else "POST", path, body, {**own, **headers})
        return connection.getresponse()


def _beginning(answer: http.client.HTTPResponse, most: int) -> bytes:
    """Return the body as far as it arrives in the time of a request."""
    body, deadline = bytearray(), time.monotonic() + REQUEST_SECONDS
    with suppress(*FAILURES):
        while len(body) < most and time.monotonic() < deadline and (chunk := answer.read1(_CHUNK)):
            body += chunk
    return bytes(body)


class _Connection(http.client.HTTPConnection):
    """HTTP(S) to an address, with the name of the URL in SNI and Host."""

    response_class = FinalResponse

    def __init__(self, address: str, port: int, name: str, context: ssl.SSLContext | None, tunnel: Callable[[], socket.socket] | None = None) -> None:
        super().__init__(address, port, timeout=REQUEST_SECONDS)
        self._name, self._tls, self._open = name, context, tunnel

    def connect(self) -> None:
        if self._open:
            self.sock = self._open()
            self.sock.settimeout(REQUEST_SECONDS)
        else:
            super().connect()
        if self._tls is not None:
            self.sock = self._tls.wrap_socket(self.sock, server_hostname=self._name)
