# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Targets that left: a load balancer sends them requests for some more seconds.

AWS documents that requests stop with DeregisterTargets. Users measured that they go on: pods that served for 5 seconds after their termination began lost
requests, pods that served for 25 did not (https://github.com/kubernetes-sigs/aws-load-balancer-controller/issues/1064).
"""

from __future__ import annotations

from collections.abc import Sequence

from simulator.world.cluster import Object

LEAVING = 20.0
"""Seconds of real time, because pods live in real time whatever the simulator's speed."""


class Leaving:
    """Remembers when each endpoint was ready for the last time."""

    def __init__(self) -> None:
        self._ready: dict[tuple[str, str], tuple[float, Object]] = {}

    def with_requests(self, group: str, endpoints: Sequence[Object], now: float) -> list[Object]:
        """Return the endpoints of a target group; those that left a moment ago look as they did before."""
        self._ready |= {(group, _address(each)): (now, each) for each in endpoints if (each.get("conditions") or {}).get("ready", True)}
        self._ready = {key: (seen, each) for key, (seen, each) in self._ready.items() if now - seen < LEAVING}
        used = {address: each for (of, address), (_, each) in self._ready.items() if of == group}
        return list(({_address(each): each for each in endpoints} | used).values())


def _address(endpoint: Object) -> str:
    return str(endpoint["addresses"][0])
