# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP proxy: CONNECT (RFC 9110 §9.3.6), and requests in absolute form for plain HTTP.

The proxy answers requests for AWS itself, including TLS. It forwards all other traffic unread, through this process's own proxy, if any.
"""

from __future__ import annotations

import asyncio
import contextlib
import ssl
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import cast
from urllib.parse import SplitResult, urlsplit

from simulator.world.ca import CertificateAuthority
from simulator.world.destinations import Destination, Finder, NowhereError
from simulator.world.machine_proxy import credentials, proxy_of
from simulator.world.relay import Stream, Traffic, connect, pump

_HEAD_SECONDS = 60.0
_OWN = ("proxy-connection", "proxy-authorization", "connection", "keep-alive")


def variables(port: int, trust_file: Path) -> dict[str, str]:
    """Return the environment variables of a process that uses the proxy on this port. Some programs read them in upper case, others in lower case."""
    address = f"http://127.0.0.1:{port}"
    proxies = {"http_proxy": address, "https_proxy": address, "no_proxy": "127.0.0.1,localhost"}
    trust = ("AWS_CA_BUNDLE", "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
    return {**proxies, **{name.upper(): value for name, value in proxies.items()}, **dict.fromkeys(trust, str(trust_file))}


@dataclass
class Proxy:
    """``environment``: the proxies of the real network, as urllib.request.getproxies_environment() gives them."""

    destinations: Finder
    ca: CertificateAuthority
    environment: Mapping[str, str] = field(default_factory=dict)
    traffic: Traffic = field(default_factory=Traffic)

    async def __call__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Serve a connection."""
        client = (reader, writer)
        try:
            await self._serve(client)
        except (asyncio.IncompleteReadError, asyncio.LimitOverrunError, TimeoutError, OSError):
            pass  # the client is gone, or does not speak HTTP
        except NowhereError as error:
            self.traffic.problem(str(error))
            await _refuse(writer, "502 Bad Gateway", str(error))
        finally:
            writer.close()

    async def _serve(self, client: Stream) -> None:
        head = (await asyncio.wait_for(client[0].readuntil(b"\r\n\r\n"), _HEAD_SECONDS)).decode("latin-1")
        request, _, rest = head.partition("\r\n")
        method, _, target = request.rpartition(" ")[0].partition(" ")
        parts = urlsplit(f"//{target}" if method == "CONNECT" else target)
        try:
            host, port = parts.hostname or "", parts.port or (80 if parts.scheme == "http" else 0)
        except ValueError:
            host, port = "", 0
        if not host or not port:
            await _refuse(client[1], "400 Bad Request", "this is a proxy: CONNECT host:port, or a request for http://host/")
            return
        destination = await asyncio.to_thread(self.destinations.find, host, port)
        if method == "CONNECT":
            await self._tunnel(client, destination, host)
        else:
            await self._forward(client, destination, parts, method, rest)

    async def _tunnel(self, client: Stream, destination: Destination, host: str) -> None:
        server = await self._reached(destination, "https")
        try:
            context = await asyncio.to_thread(self.ca.context, host) if destination.ends_tls else None
            if context:
                cast(asyncio.Transport, client[1].transport).pause_reading()  # the client's next bytes are TLS: don't read them before start_tls
            client[1].write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            if context:
                await client[1].start_tls(context, ssl_handshake_timeout=_HEAD_SECONDS)
            await pump(client, server, self.traffic.passed[host] if destination.real else None)
        except ssl.SSLError as error:
            self.traffic.problem(f"{host}: a client refused the certificate of the simulated AWS ({error.reason})")
        finally:
            server[1].close()

    async def _forward(self, client: Stream, destination: Destination, parts: SplitResult, method: str, headers: str) -> None:
        """Pass on a request, on a connection of its own."""
        server = await self._reached(destination, "http")
        through = self._next("http", destination)
        path = f"{parts.path or '/'}{f'?{parts.query}' if parts.query else ''}"
        kept = [line for line in headers.split("\r\n") if line and line.partition(":")[0].strip().lower() not in _OWN]
        if through:
            kept += [f"{name}: {value}" for name, value in credentials(through).items()]
        lines = [f"{method} {f'http://{parts.netloc}{path}' if through else path} HTTP/1.1", *kept, "Connection: close", "", ""]
        server[1].write("\r\n".join(lines).encode("latin-1"))
        await pump(client, server, self.traffic.passed[str(parts.hostname)] if destination.real else None)

    async def _reached(self, destination: Destination, scheme: str) -> Stream:
        """Connect to the destination; on the real network, use the proxy that applies to it. Raises NowhereError."""
        netloc = "{}:{}".format(*destination.address)
        proxy = self._next(scheme, destination)
        try:
            server = await connect((str(proxy.hostname), proxy.port or 80) if proxy else destination.address)
        except (OSError, TimeoutError) as error:
            raise NowhereError(f"{netloc} can't be reached{f' (nor its proxy {proxy.hostname})' if proxy else ''}: {error or 'no answer'}") from None
        if proxy and scheme == "https":
            await _ask(server, netloc, proxy)
        return server

    def _next(self, scheme: str, destination: Destination) -> SplitResult | None:
        return proxy_of(scheme, destination.address, self.environment) if destination.real else None


async def _ask(server: Stream, netloc: str, proxy: SplitResult) -> None:
    """Have the next proxy make a tunnel."""
    headers = "".join(f"{name}: {value}\r\n" for name, value in credentials(proxy).items())
    server[1].write(f"CONNECT {netloc} HTTP/1.1\r\nHost: {netloc}\r\n{headers}\r\n".encode("latin-1"))
    status = "no answer"
    with contextlib.suppress(asyncio.IncompleteReadError, asyncio.LimitOverrunError, TimeoutError, OSError):
        answer = await asyncio.wait_for(server[0].readuntil(b"\r\n\r\n"), _HEAD_SECONDS)
        status = answer.partition(b"\r\n")[0].decode("latin-1").partition(" ")[2]
    if not status.startswith("2"):
        server[1].close()
        raise NowhereError(f"{netloc}: the proxy {proxy.hostname} refused it ({status})")


async def _refuse(writer: asyncio.StreamWriter, status: str, text: str) -> None:
    body = f"{text}\n".encode()
    with contextlib.suppress(OSError):
        head = f"HTTP/1.1 {status}\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: {len(body)}\r\nConnection: close\r\n\r\n"
        writer.write(head.encode() + body)
        await writer.drain()
