# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Route a connection by host name: to the simulator, to the registry behind it, to a place, or to the real network."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Protocol

from simulator.world import hosts
from simulator.world.names import Names

TRUSTSTORE = "truststore.pki.rds.amazonaws.com"  # where RDS publishes its CAs
_HTTPS, _HTTP = 443, 80


class NowhereError(Exception):
    """Nothing serves a host name. The message gives the client the reason."""


@dataclass(frozen=True)
class Destination:
    """A connection's target. ``ends_tls``: we terminate TLS, and the target speaks plain HTTP. ``real``: the target is on the real network."""

    address: tuple[str, int]
    ends_tls: bool = False
    real: bool = False


class Finder(Protocol):
    def find(self, host: str, port: int) -> Destination:
        """Return the destination of a host and port. Raises NowhereError."""


@dataclass(frozen=True)
class Destinations:
    """Finds destinations. ``simulator`` and ``registry``: their HTTP addresses on this machine; ``registry`` is None without a registry."""

    names: Names
    simulator: tuple[str, int]
    registry: tuple[str, int] | None = None

    def find(self, host: str, port: int) -> Destination:
        """Return the destination of a host and port. Raises NowhereError."""
        host = host.lower().rstrip(".")
        place = self.names.place(host)
        if place:
            return Destination(place.target(port))
        if hosts.registry_of(host):
            if self.registry is None:
                raise NowhereError(f"{host}: there is no registry behind the simulated ECR")
            return _ours(host, port, self.registry)
        if host == TRUSTSTORE or (hosts.is_aws(host) and not hosts.is_instance(host)):
            return _ours(host, port, self.simulator)
        if hosts.is_aws(host) or self.names.known(host):
            raise NowhereError(f"{host}: the simulated AWS has no real service behind this name")
        return Destination((host, port), real=True)


def _ours(host: str, port: int, address: tuple[str, int]) -> Destination:
    if port not in (_HTTPS, _HTTP):
        raise NowhereError(f"{host}: AWS is simulated on the ports {_HTTPS} and {_HTTP}, not on {port}")
    return Destination(address, ends_tls=port == _HTTPS)
