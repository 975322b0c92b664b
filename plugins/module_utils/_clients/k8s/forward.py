# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connect to a Service from outside its cluster (``pods/portforward`` over WebSocket).

The API server's proxy would be simpler, but it removes the header Authorization, and network policies may keep it out.
"""

from __future__ import annotations

import re
import select
import socket
import ssl
import threading
from contextlib import closing, suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import ENDPOINT_SLICE, SERVICE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import SERVICE_NAME

if TYPE_CHECKING:  # the daily commands start without the client
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client

_NAME = re.compile(r"([a-z0-9-]+)\.([a-z0-9-]+)\.svc(?:\.cluster\.local)?")
_DATA = b"\0"  # the channel; the next one has errors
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
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute

    pod, port = _endpoint(client, service)
    path = f"/api/v1/namespaces/{service.namespace}/pods/{pod}/portforward?ports={port}"
    stream = execute.open_stream(client.access, path, f"forwarding a port of {service.namespace}/{pod}", _SECONDS, [execute.V4])
    ours, theirs = socket.socketpair()
    threading.Thread(target=_relay, args=(stream, theirs), daemon=True).start()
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


def _relay(stream: Any, local: socket.socket) -> None:
    """Copy in both directions until a side ends. The reader of the socket reports an early end."""
    announced: set[bytes] = set()
    with closing(local), suppress(Exception):
        while True:
            buffered = isinstance(stream.sock, ssl.SSLSocket) and stream.sock.pending()
            if not buffered and local in select.select([stream.sock, local], [], [])[0]:
                if not (sent := local.recv(1 << 16)):
                    break
                stream.send_binary(_DATA + sent)
                continue
            frame = stream.recv()
            if not frame or (frame[:1] in announced and frame[:1] != _DATA):
                break
            local.sendall(frame[1:] if frame[:1] in announced else b"")  # the first message of a channel repeats the port
            announced.add(frame[:1])
    stream.shutdown()
