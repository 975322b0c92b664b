# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record each call of a run with AWS's answer, as a proxy between the two.

Requests are forwarded unchanged, so their signatures stay valid. Only calls to AWS's APIs are read. Traffic to clusters, registries, databases and all other
hosts passes unread.
"""

from __future__ import annotations

import os
import ssl
import threading
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from urllib.request import getproxies_environment

import urllib3
from moto.moto_server.werkzeug_app import BackendRequest
from werkzeug.wrappers import Response

from simulator import messages, record
from simulator.application import read_body
from simulator.error_responses import Answer
from simulator.proof.exchanges import Exchange, Recording
from simulator.routing import route
from simulator.server import serving
from simulator.world import hosts, proxy
from simulator.world.ca import CertificateAuthority
from simulator.world.destinations import TRUSTSTORE, Destination
from simulator.world.machine_proxy import credentials, proxy_of
from simulator.world.relay import Loop

_HTTPS = 443
# Headers of a single connection (RFC 9110 §7.6.1). This server and urllib3 write their own.
_OF_CONNECTION = {"connection", "keep-alive", "proxy-connection", "te", "trailer", "transfer-encoding", "upgrade", "expect", "content-length"}
_TIMEOUT = urllib3.Timeout(connect=20, read=300)


class Recorder:
    """A WSGI application that relays AWS's answers. ``environment``: this machine's proxies, from getproxies_environment()."""

    def __init__(self, environment: Mapping[str, str], trust: ssl.SSLContext) -> None:
        self.exchanges: list[Exchange] = []
        self._environment, self._trust = environment, trust
        self._managers: dict[str, urllib3.PoolManager] = {}
        self._lock, self._began = threading.Lock(), time.monotonic()
        self._date = datetime.now(UTC)

    @property
    def recording(self) -> Recording:
        return Recording(self._date, self.exchanges)

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        read_body(environ)
        request = BackendRequest(environ)
        request.get_data()
        at = time.monotonic() - self._began
        answer = self._sent(request, environ)
        self._note(at, request, answer)
        return Response([answer.body], answer.status, answer.headers)(environ, start_response)

    def _sent(self, request: BackendRequest, environ: Mapping[str, Any]) -> Answer:
        host = request.host.partition(":")[0]
        headers = {name: value for name, value in request.headers.items() if name.lower() not in _OF_CONNECTION}
        pool = self._manager(host).connection_from_host(host, _HTTPS, "https")
        target = environ.get("RAW_URI") or environ["REQUEST_URI"]
        found = pool.urlopen(
            request.method, target, request.get_data(), headers, retries=False, redirect=False, assert_same_host=False, decode_content=False, timeout=_TIMEOUT
        )
        return Answer(found.status, {name: value for name, value in found.headers.items() if name.lower() not in _OF_CONNECTION}, found.data)

    def _manager(self, host: str) -> urllib3.PoolManager:
        through = proxy_of("https", (host, _HTTPS), self._environment)
        name = through.geturl() if through else ""
        with self._lock:
            if name not in self._managers:
                given: dict[str, Any] = {"ssl_context": self._trust, "maxsize": 16}
                self._managers[name] = (
                    urllib3.ProxyManager(f"http://{through.hostname}:{through.port or 80}", proxy_headers=credentials(through), **given)
                    if through
                    else urllib3.PoolManager(**given)
                )
            return self._managers[name]

    def _note(self, at: float, request: BackendRequest, answer: Answer) -> None:
        found = route(request)
        if found.operation is None:
            return
        parameters, _ = messages.parameters_of(found, request)
        given = {name: value for name, value in parameters.items() if value is not None}
        code, content = messages.answer_of(found, answer.status, answer.headers, answer.body)
        exchange = Exchange(
            at=round(at, 1),
            service=found.service,
            region=found.region,
            operation=found.name,
            parameters=record.masked(given, found.operation.input_shape),
            error=code,
            answer=record.masked(content, found.operation.output_shape),
        )
        with self._lock:
            self.exchanges.append(exchange)


@dataclass(frozen=True)
class _Api:
    """Routes AWS's APIs to the recorder, and all other hosts to the real network."""

    recorder: tuple[str, int]

    def find(self, host: str, port: int) -> Destination:
        host = host.lower().rstrip(".")
        others = host == TRUSTSTORE or hosts.is_instance(host) or hosts.is_cluster(host) or hosts.registry_of(host)
        if port == _HTTPS and hosts.is_aws(host) and not others:
            return Destination(self.recorder, ends_tls=True)
        return Destination((host, port), real=True)


@contextmanager
def recording(folder: Path) -> Iterator[tuple[Recorder, dict[str, str]]]:
    """Yield a recorder, and the environment variables that send a process's AWS calls through it. ``folder`` stores its certificate authority."""
    environment = getproxies_environment()
    recorder = Recorder(environment, ssl.create_default_context(cafile=os.environ.get("AWS_CA_BUNDLE")))
    with ExitStack() as stack:
        ca = CertificateAuthority(folder)
        port = int(stack.enter_context(serving(recorder)).rpartition(":")[2])
        loop = stack.enter_context(Loop())
        between = proxy.Proxy(_Api(("127.0.0.1", port)), ca, environment)
        yield recorder, proxy.variables(stack.enter_context(loop.serving(between, "127.0.0.1", 0)), ca.trust_file)
