# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for a node port that the API server has allocated, but no Service has.

A server-side apply allocates the ports before it stores the Service. If the client dies in between, they leak. No
request frees them, only the server's own repair: it runs every three minutes, and frees a port at the third sight.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SERVICE, Object

_MINUTES = 10
_PAUSE = 10.0
_ALLOCATED = re.compile(r"Invalid value: ([0-9]+): provided port is already allocated")

T = TypeVar("T")


def when_free(client: Client, manifest: Object, send: Callable[[], T], progress: Progress, *, wait: bool) -> T | None:
    """Call ``send``, and again while it fails on a leaked port. The wait moves the client's deadline.

    Without ``wait``, return None for a leak.
    """
    deadline = client.until
    for waited in client.poll(_MINUTES * 60, _PAUSE):
        if waited and deadline is not None:
            client.until = deadline + waited
        try:
            return send()
        except InvalidInput as error:
            refusal = error
        _raise_unless_leak(client, manifest, refusal)
        if not wait:
            return None
        port = _refused_port(refusal)
        progress(f"no Service has node port {port}: Kubernetes frees it within {_MINUTES} minutes, {duration(waited)}")
    raise InvalidInput(
        f"{refusal.message}; no Service has it, but {_MINUTES} minutes did not free it: choose another port",
        **refusal.facts,
    )


def _raise_unless_leak(client: Client, manifest: Object, refusal: InvalidInput) -> None:
    """Raise the first fault of a refused manifest that is not a leaked port.

    The server stops at the first port that it can't allocate, so dry runs without the leaked ports find the rest.
    """
    try:
        services = client.find(SERVICE) if _refused_port(refusal) else []
    except Denied:
        raise refusal from None
    while port := _refused_port(refusal):
        if _uses(manifest, port) != 1 or any(_uses(each, port) for each in services):
            break
        manifest = _without(manifest, port)
        try:
            client.apply(SERVICE, manifest, force=True, dry_run=True)
        except InvalidInput as hidden:
            refusal = hidden
        else:
            return
    raise refusal


def _refused_port(refusal: InvalidInput) -> int | None:
    found = _ALLOCATED.search(refusal.message)
    return int(found[1]) if found else None


def _without(service: Object, node_port: int) -> Object:
    spec = service["spec"]
    ports = [dict(pair for pair in each.items() if pair != ("nodePort", node_port)) for each in spec["ports"]]
    return service | {"spec": spec | {"ports": ports}}


def _uses(service: Object, node_port: int) -> int:
    """Count the uses of a node port. TCP and UDP of one port share it."""
    spec = service.get("spec") or {}
    ports = {each.get("port") for each in spec.get("ports") or () if each.get("nodePort") == node_port}
    return len(ports) + int(spec.get("healthCheckNodePort") == node_port)
