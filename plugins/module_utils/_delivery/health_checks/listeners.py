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
_CONNECTING, _LISTENING = "02", "0A"
_SECONDS = 20.0


@dataclass(frozen=True)
class Listener:
    address: ipaddress.IPv4Address | ipaddress.IPv6Address
    port: int


@dataclass(frozen=True)
class Sockets:
    """``connecting``: the peers that have not answered a new connection yet."""

    listening: Sequence[Listener]
    connecting: Sequence[Listener] = ()


@dataclass(frozen=True)
class Mismatch:
    """No request reaches ``port``. The program has it only on the address ``loopback``, or has the ``others``."""

    port: int
    loopback: str = ""
    others: tuple[int, ...] = ()

    @property
    def sentence(self) -> str:
        if self.loopback:
            return f"the program listens only on {self.loopback}, port {self.port}, which no request reaches"
        if self.others:
            return f"the program listens on port {' and '.join(map(str, self.others))}, not on {self.port}"
        return f"nothing listens on port {self.port}, or on any other"

    @property
    def remedy(self) -> str:
        if self.loopback:
            return "let it listen on 0.0.0.0"
        return "correct targetPort in score.yaml, or the program" if self.others else ""


def read(cluster: Cluster, tools: Tools, pod: Object) -> Sockets:
    target = tools.beside(pod).target
    return parse(cluster.execute(target, ["busybox", "sh", "-c", _READ], _SECONDS))


def parse(tables: str) -> Sockets:
    """Read Linux's tables of TCP sockets (Documentation/networking/proc_net_tcp.rst) from a little-endian node."""
    rows = [line.split() for line in tables.splitlines()]
    listening = [_end(row[1]) for row in rows if row[3:4] == [_LISTENING]]
    connecting = [_end(row[2]) for row in rows if row[3:4] == [_CONNECTING]]
    return Sockets(listening, connecting)


def _end(column: str) -> Listener:
    packed, _, port = column.partition(":")
    words = [int(packed[at : at + 8], 16) for at in range(0, len(packed), 8)]
    address = ipaddress.ip_address(struct.pack(f"<{len(words)}I", *words))
    return Listener(getattr(address, "ipv4_mapped", None) or address, int(port, 16))


def mismatch(listeners: Sequence[Listener], port: int, pod: Object) -> Mismatch | None:
    """Return None if the program listens as it should."""
    addresses = [listener.address for listener in listeners if listener.port == port]
    if any(not address.is_loopback for address in addresses):
        return None
    if addresses:
        return Mismatch(port, loopback=str(addresses[0]))
    helpers = pod["spec"]["containers"][1:]
    taken = {declared["containerPort"] for container in helpers for declared in container.get("ports") or ()}
    return Mismatch(port, others=tuple(sorted({listener.port for listener in listeners} - taken)))


def cause(listeners: Sequence[Listener], port: int, pod: Object) -> str:
    """Say why no request reaches the port; "" if the program listens as it should."""
    wrong = mismatch(listeners, port, pod)
    return ": ".join(filter(None, (wrong.sentence, wrong.remedy))) if wrong else ""
