# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send a request to the address of a service, or straight to one of its pods."""

from __future__ import annotations

import socket
from collections.abc import Callable
from dataclasses import dataclass
from http.client import IncompleteRead
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import PAGE_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import endpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, REQUEST_SECONDS, HttpEndpoint, Unconnected
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import NO_POD_ANSWERS, End, LargeHead, Refused, Response
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import markup
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request

Tunnel = Callable[[], socket.socket]

_OF_GATEWAYS = (421, 429, *NO_POD_ANSWERS)
# Traefik's page is also that of every Go program. Envoy's is empty.
_NO_ROUTE_PAGES = (b"", b"404 page not found\n")
TELLING_BYTES = 1 + max(map(len, _NO_ROUTE_PAGES))
_NO_ROUTE_SERVERS = ("nginx", "openresty")
# DEADLINE_EXCEEDED, INTERNAL and DATA_LOSS. Each other code says that the server works, if only to refuse the call.
_FAILED_CALLS = ("4", "13", "15")
_NOT_SERVING = bytes.fromhex("00000000020802")  # grpc.health.v1.HealthCheckResponse


@dataclass(frozen=True)
class Reply:
    """``status`` is 0 without a response, and ``problem`` then says why. ``sent``: False if nobody could be asked.

    ``doubtful``: gateways give such a response by themselves. ``has_text``: the body has the expected text;
    None if it is too large to tell. ``is_late``: the deadline has ended the body.
    ``of_grpc``: the status stands for what a gRPC server has said. ``location``: the target of a redirect.
    ``refusal``: the status with which a load balancer has kept the request from the service, so that it is not sent.
    """

    status: int = 0
    problem: str = ""
    sent: bool = True
    doubtful: bool = False
    has_text: bool | None = True
    of_grpc: bool = False
    location: str = ""
    is_late: bool = False
    refusal: int = 0

    @property
    def is_silence(self) -> bool:
        return self.sent and not self.status


def unsent(problem: str) -> Reply:
    return Reply(problem=problem, sent=False)


class Address:
    """The way of the service's users."""

    def __init__(self, request: Request, ca_file: Path | None, ca: str = "") -> None:
        self._request, self._ca_file, self._ca = request, ca_file, ca
        self._endpoint: HttpEndpoint | None = None
        self._unreached = None if request.https_port else unsent("its gateway is unknown")

    def ask(self) -> Reply:
        """Try an address that this machine can't reach only once, because each try may take seconds."""
        reply = self._unreached or self._send()
        self._unreached = None if reply.sent or reply.refusal else reply
        return reply

    def _send(self) -> Reply:
        try:
            self._endpoint = self._endpoint or HttpEndpoint(self._request.url, self._ca_file, self._ca)
        except OSError as error:
            return unsent(f"its CA can't be read: {error.strerror or error}")
        return _ask(self._endpoint, self._request, self._request.target, {})


def of_pod(request: Request, tunnel: Tunnel) -> Reply:
    """Ask as the gateway would."""
    try:
        pod = HttpEndpoint(f"http://{request.host}", None, tunnel=tunnel)
        return _ask(pod, request, request.target_at_pod, forwarded(request))
    except LeaseLost:
        raise
    except SlipwayError as error:
        return unsent(error.message)


def forwarded(request: Request) -> dict[str, str]:
    """Return the headers of a gateway. Without them, a program that forces HTTPS answers with a redirect."""
    return {"X-Forwarded-Proto": "https", "X-Forwarded-Host": request.authority, "X-Forwarded-For": "127.0.0.1"}


def is_doubtful(response: Response) -> bool:
    """Tell whether gateways give such a response by themselves."""
    is_of_gateway = response.is_of_balancer or response.headers.get("server", "").startswith(_NO_ROUTE_SERVERS)
    has_no_route = response.status == 404 and (response.body in _NO_ROUTE_PAGES or is_of_gateway)
    return has_no_route or response.status in _OF_GATEWAYS


def _ask(site: HttpEndpoint, request: Request, target: str, headers: dict[str, str]) -> Reply:
    def most(status: int, _type: str) -> int:
        return PAGE_BYTES.most if request.contains else TELLING_BYTES if status == 404 else 0

    headers = {"Host": request.authority, "Accept": "*/*", **headers}
    try:
        if request.grpc:
            return _of_call(site.call(target, headers))
        return _of_page(site.look(target, headers, most), request)
    except Refused as error:
        return Reply(problem=str(error), sent=False, refusal=error.status)
    except Unconnected as error:
        return unsent(str(error))
    except FAILURES as error:
        return _silence(error)


def _silence(error: Exception) -> Reply:
    if isinstance(error, TimeoutError):
        return Reply(problem=f"no response within {REQUEST_SECONDS:.0f} s")
    if isinstance(error, ConnectionError):
        return Reply(problem="the connection is refused or closed")
    if isinstance(error, IncompleteRead):
        return Reply(problem="the response stops before the end of its body")
    return Reply(problem=str(error) if isinstance(error, LargeHead) else "the response is not HTTP")


def _of_page(response: Response, request: Request) -> Reply:
    has_text, is_late = markup.has_text(response, request.contains), response.end is End.LATE
    location = response.headers.get("location", "") if 300 <= response.status < 400 else ""
    return Reply(response.status, doubtful=is_doubtful(response), has_text=has_text, location=location, is_late=is_late)


def _of_call(response: Response) -> Reply:
    """Translate the answer to a gRPC call into a status of HTTP."""
    code = response.headers.get("grpc-status")
    if code == endpoint.UNAVAILABLE:  # Envoy's answer if no pod answers
        return Reply(503, doubtful=True)
    if code in _FAILED_CALLS:
        return Reply(500, of_grpc=True)
    if response.body == _NOT_SERVING:
        return Reply(503, of_grpc=True)
    if response.end in (End.LATE, End.BROKEN) and response.status == 200:
        return Reply(problem="the call ends without a result")
    return Reply(response.status, doubtful=response.status != 200, of_grpc=response.status == 200)
