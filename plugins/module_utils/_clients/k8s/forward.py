# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connect to a Service or a pod from outside its cluster (``pods/portforward`` and ``pods/exec`` over WebSocket).

The API server's proxy would be simpler, but it removes the header Authorization, and network policies may keep it out.
"""

from __future__ import annotations

import re
import select
import socket
import ssl
import threading
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import ENDPOINT_SLICE, SERVICE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import SERVICE_NAME

if TYPE_CHECKING:  # the daily commands start without the client
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target

_NAME = re.compile(r"([a-z0-9-]+)\.([a-z0-9-]+)\.svc(?:\.cluster\.local)?")
_DATA = b"\0"  # the channel; the next one has errors
_OUTPUT = b"\1"  # that of a program, whose input is _DATA
_SECONDS = 10.0


class Service(NamedTuple):
    name: str
    namespace: str
    port: int


def service_of(url: str) -> Service | None:
    """Return the Service that a URL names as ``<name>.<namespace>.svc``; None for other hosts."""
    origin = urls.origin(url)
    found = _NAME.fullmatch(origin.host)
    return Service(found[1], found[2], origin.port) if found else None


def connect(client: Client, service: Service) -> socket.socket:
    """Return a socket that leads to a ready pod of the Service. The tunnel ends when the socket is closed."""
    return to_pod(client, service.namespace, *_endpoint(client, service))


def to_pod(client: Client, namespace: str, pod: str, port: int) -> socket.socket:
    """Return a socket that leads to a port on the loopback address of a pod."""
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute

    announced: set[bytes] = set()

    def payload(channel: bytes, data: bytes) -> bytes | None:
        if channel not in announced:  # the first message of a channel repeats the port
            announced.add(channel)
            return b""
        return data if channel == _DATA else None

    path = f"/api/v1/namespaces/{namespace}/pods/{pod}/portforward?ports={port}"
    stream = execute.open_stream(client.access, path, f"forwarding a port of {namespace}/{pod}", _SECONDS, [execute.V4])
    return _socket(stream, payload)


def to_program(client: Client, target: Target, argv: Sequence[str]) -> socket.socket:
    """Return a socket that leads to the input and the output of a new program in a container."""
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute

    def payload(channel: bytes, data: bytes) -> bytes | None:
        return data if channel == _OUTPUT or not data else None

    path = execute.path_of(target, argv, ("stdin", "stdout"))
    stream = execute.open_stream(client.access, path, f"{argv[0]} in {target}", _SECONDS, [execute.V4])
    return _socket(stream, payload)


def _socket(stream: Any, payload: Callable[[bytes, bytes], bytes | None]) -> socket.socket:
    ours, theirs = socket.socketpair()
    threading.Thread(target=_relay, args=(stream, theirs, payload), daemon=True).start()
    return ours


def _endpoint(client: Client, service: Service) -> tuple[str, int]:
    """Return a ready pod and its port. It is the same one for all requests, since replicas of a store differ slightly."""
    what, found = f"Service {service.namespace}/{service.name}", client.get(SERVICE, service.namespace, service.name)
    if found is None:
        raise NotFound(f"{what} does not exist")
    names = {port["port"]: port.get("name", "") for port in found["spec"].get("ports") or []}
    if service.port not in names:
        raise NotFound(f"{what} has no port {service.port}; it has {', '.join(map(str, names)) or 'none'}")
    ready = [
        (endpoint["targetRef"]["name"], port["port"])
        for piece in client.find(ENDPOINT_SLICE, service.namespace, f"{SERVICE_NAME}={service.name}")
        for port in piece.get("ports") or []
        for endpoint in piece.get("endpoints") or []
        if port.get("name", "") == names[service.port] and endpoint.get("conditions", {}).get("ready") and "targetRef" in endpoint
    ]
    if not ready:
        raise NotReady(f"{what} has no ready pod")
    return min(ready)


def _relay(stream: Any, local: socket.socket, payload: Callable[[bytes, bytes], bytes | None]) -> None:
    """Copy in both directions until a side ends. The reader of the socket reports an early end.

    ``payload(channel, data)`` returns the bytes of a message for the socket, or None for the end.
    """
    with closing(local), suppress(Exception):
        while True:
            buffered = isinstance(stream.sock, ssl.SSLSocket) and stream.sock.pending()
            if not buffered and local in select.select([stream.sock, local], [], [])[0]:
                if not (sent := local.recv(1 << 16)):
                    break
                stream.send_binary(_DATA + sent)
                continue
            frame = stream.recv()
            received = payload(frame[:1], frame[1:]) if frame else None
            if received is None:
                break
            local.sendall(received)
    stream.shutdown()
