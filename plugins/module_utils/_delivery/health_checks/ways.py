# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get a path of a host from the service itself: at its address if possible, and otherwise from a pod."""

from __future__ import annotations

import re
import zlib
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import cycle

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MARKUP_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, HttpEndpoint, Unconnected
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import End, Refused, Response
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import replies, requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Asker, routing_objects
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import HTML
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request, Taker

SILENCE = Response(0, {})
_TOO_MANY, _NOT_FOUND, _BAD_GATEWAY = 429, 404, 502
FINITE = (*HTML, "text/css", "text/javascript", "application/javascript", "application/json", "image/")
_STREAMS = ("text/event-stream", "multipart/x-mixed-replace")


@dataclass
class Way:
    """``address`` and ``pod`` are None if they can't be asked. ``takers``: by the prefixes of the host.

    ``inner_hosts``: the names and addresses of the service and its pods within the cluster.
    ``is_exact``: the pod is asked at its own address, from a container beside it.
    """

    request: Request
    service: str
    address: HttpEndpoint | None
    pod: Callable[[], HttpEndpoint] | None
    takers: Mapping[str, Taker] = field(default_factory=dict)
    clock: Clock = field(default_factory=Clock)
    inner_hosts: tuple[str, ...] = ()
    is_exact: bool = False
    is_throttled: bool = False
    _own_statuses: set[int] = field(default_factory=set)
    """The statuses of gateways that a pod has given, too. The service may give them only now and then."""

    @classmethod
    def of(cls, asker: Asker, name: str, request: Request, is_exact: bool) -> Way:
        way = cls(request, name, None, None, clock=asker.clock, is_exact=is_exact)
        if request.https_port and not request.guarded:
            with suppress(OSError):  # the answer names a CA that can't be read
                way.address = HttpEndpoint(request.url, asker.ca_file, asker.ca)
        try:
            way._find_pods(asker, name)
        except LeaseLost:
            raise
        except SlipwayError:
            way.pod = None
        return way

    @property
    def name(self) -> str:
        """Each way adds its own time to a request."""
        if self.address:
            return "address"
        return "beside the pod" if self.is_exact else "pod"

    def send(self, target: str, headers: Mapping[str, str], body: bytes | None = None) -> Response | None:
        """Send a GET, or a POST with a ``body``. Return None if the service has not been heard.

        A status of 0 is its own silence.
        """
        sent = _Sent(target, {"Host": self.request.authority, "Accept": "*/*", **headers}, body)
        outside = self._at_address(sent)
        response = self._confirmed(outside, sent) if outside else self._at_pod(sent)
        if response and (response.status == _TOO_MANY or _is_near_rate_limit(response)):
            self.is_throttled = True
        return None if response is None or response.status == _TOO_MANY else _decoded(response)

    def seconds_to_connect(self) -> float:
        began = self.clock.monotonic()
        site = self.address or (self.pod() if self.pod else None)
        with suppress(SlipwayError, Unconnected):
            if site:
                site.connect()
        return self.clock.monotonic() - began

    def _find_pods(self, asker: Asker, name: str) -> None:
        if asker.cluster is None:
            return
        subject = asker.subject_of(asker.cluster, asker.namespace, name)
        self.service = parts.service_of(subject.deployment) or name
        routes = asker.routes or routing_objects(asker.cluster.client, asker.namespace)
        self.takers = _takers(routes, asker.coming, self.request.host)
        ready = [pod for pod in subject.pods if is_ready(pod)]
        of_pods = [pod["status"].get("podIP", "") for pod in ready]
        self.inner_hosts = (f"{self.service}.{asker.namespace}", *of_pods)
        pods = cycle(ready[:1] if self.is_exact else ready)  # each further pod would need a container with the tools

        def next_pod() -> HttpEndpoint:
            tunnel = asker.tunnel(next(pods), self.request, self.is_exact)
            return HttpEndpoint(f"http://{self.request.host}", None, tunnel=tunnel)

        self.pod = next_pod if ready else None

    def _confirmed(self, outside: Response, sent: _Sent) -> Response | None:
        is_clear = outside.status and not replies.is_doubtful(outside)
        if is_clear or outside.status in (_TOO_MANY, *self._own_statuses):
            return outside
        if self._target_at_pod(sent.target) is None:
            return outside if outside.status == _NOT_FOUND else None
        inside = self._at_pod(sent)
        if inside is None:
            return None
        has_hung_up = outside.status == _BAD_GATEWAY and not inside.status
        if inside.status != outside.status and not has_hung_up:
            return None
        self._own_statuses.add(outside.status)
        return outside

    def _at_address(self, sent: _Sent) -> Response | None:
        if self.address is None:
            return None
        try:
            return _send(self.address, sent)
        except Refused:
            return None
        except Unconnected:
            self.address = None  # each further try may take seconds
            return None

    def _at_pod(self, sent: _Sent) -> Response | None:
        at_pod = self._target_at_pod(sent.target)
        if self.pod is None or at_pod is None:
            return None
        try:
            return _send(self.pod(), _Sent(at_pod, {**sent.headers, **replies.forwarded(self.request)}, sent.body))
        except LeaseLost:
            raise
        except (SlipwayError, Unconnected):
            return None

    def _target_at_pod(self, target: str) -> str | None:
        """Return a target as the gateway passes it to the service; None if it goes elsewhere."""
        takers = {self.request.prefix: Taker(self.service, self.request.rewrite), **self.takers}
        prefix = max((prefix for prefix in takers if requests.covers(prefix, target)), key=len, default=None)
        if prefix is None or takers[prefix].service != self.service:
            return None
        return route_filters.replaced(target, prefix, takers[prefix].rewrite)


@dataclass(frozen=True, repr=False)
class _Sent:
    """Its headers and its body may hold credentials."""

    target: str
    headers: Mapping[str, str]
    body: bytes | None


def _takers(live: Sequence[Object], coming: Sequence[Object], host: str) -> dict[str, Taker]:
    """A version is made for its own redirects and rewrites. It may lack a page that it redirects."""
    now, later = requests.takers(live, host), requests.takers(coming, host)
    has_filters = any(taker.rewrite or not taker.service for taker in (*now.values(), *later.values()))
    return later if coming and has_filters else now


def _send(site: HttpEndpoint, sent: _Sent) -> Response:
    try:
        return site.look(sent.target, sent.headers, _most_bytes, sent.body)
    except (Refused, Unconnected):
        raise
    except FAILURES:
        return SILENCE


def _is_near_rate_limit(response: Response) -> bool:
    """Users may share the limit with this run, if the program counts by the gateway's address."""
    remaining = response.headers.get("ratelimit-remaining") or response.headers.get("x-ratelimit-remaining") or ""
    return bool(re.fullmatch(r"[0-9]{1,2}", remaining))


def _decoded(response: Response) -> Response:
    """Some servers compress although the request forbids it. Other encodings than gzip keep their header."""
    if response.headers.get("content-encoding", "").lower() != "gzip":
        return response
    decoder = zlib.decompressobj(wbits=zlib.MAX_WBITS | 16)
    try:
        body = decoder.decompress(response.body, MARKUP_BYTES.most)
    except zlib.error:
        return replace(response, end=End.BROKEN)
    headers = {name: value for name, value in response.headers.items() if name != "content-encoding"}
    return replace(response, headers=headers, body=body, end=End.UNREAD if decoder.unconsumed_tail else response.end)


def _most_bytes(status: int, media_type: str) -> int:
    """Any other type may be a slow stream, so its first byte is enough."""
    if media_type.startswith(FINITE):
        return MARKUP_BYTES.most
    if status == _NOT_FOUND:
        return replies.TELLING_BYTES
    return 0 if media_type in _STREAMS else 1
