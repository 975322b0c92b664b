# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out where the program of a pod listens, to explain why it gives no answer."""

from __future__ import annotations

import ipaddress
import struct
from collections.abc import Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import Tools

_READ = "busybox cat /proc/net/tcp; busybox cat /proc/net/tcp6 2>/dev/null; exit 0"
_LISTENING = "0A"
_SECONDS = 20.0


@dataclass(frozen=True)
class Listener:
    address: ipaddress.IPv4Address | ipaddress.IPv6Address
    port: int


def read(cluster: Cluster, tools: Tools, pod: Object) -> list[Listener]:
    target = tools.beside(pod).target
    return parse(cluster.execute(target, ["busybox", "sh", "-c", _READ], _SECONDS))


def parse(tables: str) -> list[Listener]:
    """Read Linux's tables of TCP sockets (Documentation/networking/proc_net_tcp.rst) from a little-endian node."""
    listeners = []
    for line in tables.splitlines():
        columns = line.split()
        if columns[3:4] != [_LISTENING]:
            continue
        packed, _, port = columns[1].partition(":")
        words = [int(packed[at : at + 8], 16) for at in range(0, len(packed), 8)]
        address = ipaddress.ip_address(struct.pack(f"<{len(words)}I", *words))
        listeners.append(Listener(getattr(address, "ipv4_mapped", None) or address, int(port, 16)))
    return listeners


def cause(listeners: Sequence[Listener], port: int, pod: Object) -> str:
    """Say why no request reaches the port; "" if the program listens as it should."""
    addresses = [listener.address for listener in listeners if listener.port == port]
    if any(not address.is_loopback for address in addresses):
        return ""
    if addresses:
        place = f"{addresses[0]}, port {port}"
        return f"the program listens only on {place}, which no request reaches: let it listen on 0.0.0.0"
    helpers = pod["spec"]["containers"][1:]
    taken = {declared["containerPort"] for container in helpers for declared in container.get("ports") or ()}
    others = sorted({listener.port for listener in listeners} - taken)
    if not others:
        return f"nothing listens on port {port}, or on any other"
    listed = " and ".join(map(str, others))
    return f"the program listens on port {listed}, not on {port}: correct targetPort in score.yaml, or the program"
