# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real cluster's Kubernetes API for clients outside its VPC. It accepts only the addresses that the cluster's endpoint allows.

EKS user guide, "Cluster API server endpoint": without public access, "all traffic to your cluster API server must come from within your cluster's VPC".
"""

from __future__ import annotations

import asyncio
import ipaddress
from collections.abc import Callable
from dataclasses import dataclass
from urllib.parse import urlsplit

from simulator.application import Simulator
from simulator.world.eks import Adopted, cluster_of
from simulator.world.relay import connect, pump


@dataclass(frozen=True)
class PublicEndpoint:
    """Relays allowed connections to the cluster. ``outside``: this machine's address as AWS sees it."""

    simulator: Simulator
    adopted: Adopted
    outside: str
    report: Callable[[str], None]

    async def __call__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            if not await asyncio.to_thread(self.is_open):
                self.report(f"the cluster's API endpoint refuses connections from {self.outside}: see eks_endpoint_public_cidrs")
                return
            server = urlsplit(cluster_of(self.adopted.kubeconfig)[0])
            await pump((reader, writer), await connect((str(server.hostname), server.port or 443)))
        except (OSError, TimeoutError):
            pass
        finally:
            writer.close()

    def is_open(self) -> bool:
        with self.simulator.lock:
            held = self.adopted.held
            network = held[1].shown["resourcesVpcConfig"] if held else {}
            ranges = network.get("publicAccessCidrs", []) if network.get("endpointPublicAccess") else []
            return any(ipaddress.ip_address(self.outside) in ipaddress.ip_network(each) for each in ranges)
